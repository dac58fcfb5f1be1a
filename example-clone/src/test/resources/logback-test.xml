<configuration>
  <!-- Only warnings and errors of the nodes that run inside the tests. -->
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
