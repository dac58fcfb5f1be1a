<configuration>
  <!-- Of the log stores that the laboratory opens itself. Standard output is for figures. -->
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
