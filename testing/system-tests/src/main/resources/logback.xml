<configuration>
  <!-- Logging of the log stores that huck-crash opens itself. Standard output is for results. -->
  <appender name="ERRORS" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%msg%n</pattern>
    </encoder>
  </appender>
  <root level="WARN">
    <appender-ref ref="ERRORS"/>
  </root>
</configuration>
