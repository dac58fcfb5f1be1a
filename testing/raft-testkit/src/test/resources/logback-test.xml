<configuration>
  <!-- Simulated nodes have reason to complain, hundreds of times a second. -->
  <root level="OFF"/>
</configuration>
