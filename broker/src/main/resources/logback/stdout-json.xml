<included>
  <appender name="log" class="ch.qos.logback.core.ConsoleAppender">
    <encoder class="io.gq.broker.config.PartitionJsonEncoder"/>
  </appender>
</included>
