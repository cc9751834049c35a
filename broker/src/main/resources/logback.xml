<?xml version="1.0" encoding="UTF-8"?>
<!-- The broker's log. LoggingSetup sets the properties from the section `logging` of the settings; before that it is text on
     standard output. Where the log goes and in which form is one small file each in logback/. -->
<configuration>
  <property name="TEXT" value="%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [node=${gq.node:--}] [%thread] %logger{24} - %msg%n"/>
  <property name="DIR" value="${gq.log.dir:-.}"/>

  <include resource="logback/${gq.log.appender:-stdout-text}.xml"/>

  <turboFilter class="io.gq.broker.config.RoutineWarnings"/>
  <logger name="org.apache.ratis" level="${gq.log.level.ratis:-WARN}"/>
  <!-- warns of every stream a peer ends, also in a graceful stop -->
  <logger name="org.apache.ratis.grpc.server.GrpcServerProtocolService" level="ERROR"/>
  <!-- one line a failed append and follower: the leader table and the metrics say who is down -->
  <logger name="org.apache.ratis.grpc.server.GrpcLogAppender" level="ERROR"/>
  <logger name="io.grpc" level="WARN"/>
  <logger name="io.vertx" level="WARN"/>
  <logger name="org.apache.hc" level="WARN"/>
  <logger name="software.amazon.awssdk" level="WARN"/>
  <!-- These log session tokens and records, so raising the level of the two above must not reach them. -->
  <logger name="org.apache.hc.client5.http.headers" level="OFF"/>
  <logger name="org.apache.hc.client5.http.wire" level="OFF"/>
  <logger name="software.amazon.awssdk.http.auth" level="WARN"/>

  <root level="${gq.log.level:-INFO}">
    <appender-ref ref="log"/>
  </root>
</configuration>
