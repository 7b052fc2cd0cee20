<?xml version="1.0" encoding="UTF-8"?>
<!-- Logging in tests, for all modules: INFO for Portolan, WARN for libraries. -->
<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{1} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="dev.portolan" level="${portolan.test.log:-INFO}"/>
  <!-- As in the daemon: these print a stack trace for every retry of every watch. -->
  <logger name="io.fabric8.kubernetes.client.informers.impl.cache.Reflector" level="OFF"/>
  <logger name="io.fabric8.kubernetes.client.dsl.internal.AbstractWatchManager" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="out"/>
  </root>
</configuration>
