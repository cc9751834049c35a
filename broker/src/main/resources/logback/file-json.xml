<included>
  <appender name="log" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${DIR}/broker.log</file>
    <rollingPolicy class="io.gq.broker.config.CountedRollingPolicy">
      <fileNamePattern>${DIR}/broker-%d{yyyy-MM-dd}.%i.log${gq.log.suffix:-}</fileNamePattern>
      <maxFileSize>${gq.log.file_bytes:-67108864}</maxFileSize>
      <maxHistory>${gq.log.days:-14}</maxHistory>
      <filesMax>${gq.log.files:-10}</filesMax>
    </rollingPolicy>
    <encoder class="io.gq.broker.config.PartitionJsonEncoder"/>
  </appender>
</included>
