<?xml version="1.0" encoding="UTF-8"?>
<!-- One event a line. portolan.log.level: from ERROR to TRACE; portolan.log.to: CONSOLE (standard error) or FILE, which is
     portolan.log.file; portolan.log.libraries: the level of the libraries that are named below. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="dev.portolan.telemetry.MemberConnectionLogFilter"/>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <appender name="FILE" class="ch.qos.logback.core.FileAppender">
    <file>${portolan.log.file:-portolan.log}</file>
    <filter class="dev.portolan.telemetry.MemberConnectionLogFilter"/>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.netty" level="${portolan.log.libraries:-WARN}"/>
  <logger name="io.atomix" level="${portolan.log.libraries:-WARN}"/>
  <!-- jetcd warns about every failed request; the etcd engine reports the outage. -->
  <logger name="io.etcd.jetcd" level="${portolan.log.libraries:-ERROR}"/>
  <!-- Warns of every version that Kubernetes itself calls beta. -->
  <logger name="io.fabric8.kubernetes.client.dsl.internal.VersionUsageUtils" level="${portolan.log.libraries:-ERROR}"/>
  <!-- These print a stack trace for every retry of every watch. Portolan reports an outage itself, once. -->
  <logger name="io.fabric8.kubernetes.client.informers.impl.cache.Reflector" level="${portolan.log.watches:-OFF}"/>
  <logger name="io.fabric8.kubernetes.client.dsl.internal.AbstractWatchManager" level="${portolan.log.watches:-OFF}"/>
  <root level="${portolan.log.level:-INFO}">
    <appender-ref ref="${portolan.log.to:-CONSOLE}"/>
  </root>
</configuration>
