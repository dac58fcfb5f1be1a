<configuration>
  <!-- Simulated nodes would log hundreds of warnings a second about the injected faults. -->
  <root level="OFF"/>
</configuration>
