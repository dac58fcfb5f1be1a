# Three nodes on this computer: replace their addresses with your own. If clients need a password, uncomment basic_auth,
# and create its user: ACL SETUSER prometheus on >PASSWORD +info
scrape_configs:
  - job_name: huck
    # The dashboard's rates need several samples a minute; Prometheus's default is one.
    scrape_interval: 15s
    static_configs:
      - targets: ["127.0.0.1:7481", "127.0.0.1:7482", "127.0.0.1:7483"]
    # basic_auth:
    #   username: prometheus
    #   password_file: huck.password

rule_files:
  - alerts.yml
