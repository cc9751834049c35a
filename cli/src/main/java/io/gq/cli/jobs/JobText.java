package io.gq.cli.jobs;

import io.gq.cli.support.Table;
import io.gq.client.jobs.JobStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Jobs as JSON and as people read them. */
final class JobText {

    private JobText() {}

    static String state(JobStatus job) {
        return job.state().name().toLowerCase(Locale.ROOT);
    }

    static Map<String, Object> json(JobStatus job) {
        List<Map<String, Object>> history = new ArrayList<>();
        for (JobStatus.Attempt attempt : job.history()) {
            Map<String, Object> one = new LinkedHashMap<>();
            one.put("ended_ms", attempt.ended().toEpochMilli());
            one.put("worker", attempt.worker());
            one.put("cause", attempt.cause());
            history.add(one);
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", job.id());
        json.put("state", state(job));
        json.put("attempts", job.attempts());
        json.put("worker", job.worker().isEmpty() ? null : job.worker());
        json.put("due_ms", job.due().map(due -> (Object) due.toEpochMilli()).orElse(null));
        json.put("progress", job.progress().isEmpty() ? null : job.progress());
        json.put("result", job.result().isEmpty() ? null : job.result());
        json.put("partition", job.partition());
        json.put("offset", job.offset());
        json.put("history", history);
        return json;
    }

    static String text(JobStatus job) {
        StringBuilder text = new StringBuilder("job " + job.id() + ": " + state(job));
        text.append(job.attempts() == 0 ? "" : ", attempt " + job.attempts());
        text.append(job.worker().isEmpty() ? "" : ", with " + job.worker());
        text.append(job.progress().isEmpty() ? "" : ": " + job.progress());
        job.due().ifPresent(due -> text.append(", due ").append(due));
        text.append('\n');
        if (!job.history().isEmpty()) {
            Table table = new Table("ENDED", "WORKER", "CAME TO");
            job.history().forEach(one -> table.row(one.ended(), one.worker(), one.cause()));
            text.append(table.text());
        }
        return text.toString();
    }
}
