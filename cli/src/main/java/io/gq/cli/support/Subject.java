package io.gq.cli.support;

/** The headings of a command list, in display order. */
public enum Subject {
    RECORDS("Records"),
    TOPICS("Topics"),
    ROUTES("Content routing"),
    GROUPS("Consumer groups"),
    TRANSACTIONS("Transactions"),
    QUEUES("Queues"),
    JOBS("Jobs and schedules"),
    AMQP("AMQP exchanges"),
    CLUSTER("Cluster"),
    SECURITY("Security"),
    BACKUP("Backup and migration"),
    RECOVERY("Diagnosis and recovery"),
    CONNECTIONS("Connections"),
    DEVELOPMENT("Development"),
    OTHER("Other");

    private final String heading;

    Subject(String heading) {
        this.heading = heading;
    }

    public String heading() {
        return heading;
    }
}
