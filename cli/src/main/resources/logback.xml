<!-- Quiet: what the commands have to say they say themselves. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.grpc" level="ERROR"/>
  <logger name="org.apache.hc" level="WARN"/> <!-- the debug level of these two logs session tokens -->
  <logger name="software.amazon.awssdk.http.auth" level="WARN"/>
  <logger name="org.apache.kafka" level="${gq.log:-OFF}"/>
  <logger name="io.gq.client.producer" level="${gq.log:-ERROR}"/> <!-- why records failed -->
  <root level="${gq.log:-WARN}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
