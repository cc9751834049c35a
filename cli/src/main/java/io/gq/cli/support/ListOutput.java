package io.gq.cli.support;

import java.util.Map;

/** Prints a list of any length in constant memory: as one JSON array, or as a table whose header repeats every 1,000 rows. */
public final class ListOutput {

    private static final int PAGE = 1_000;

    private final Terminal terminal;
    private final boolean json;
    private final String[] columns;
    private Table table;
    private long rows;

    public ListOutput(Terminal terminal, boolean json, String... columns) {
        this.terminal = terminal;
        this.json = json;
        this.columns = columns.clone();
        this.table = new Table(columns);
    }

    public void add(Map<String, Object> object, Object... cells) {
        if (json) {
            Reply.text(terminal, (rows == 0 ? "[" : ",") + JsonText.of(object));
        } else {
            if (rows > 0 && rows % PAGE == 0) {
                Reply.text(terminal, table.text());
                table = new Table(columns);
            }
            table.row(cells);
        }
        rows++;
    }

    /** Prints the rest. Not calling it after a failure leaves the JSON visibly incomplete. */
    public void finish() {
        Reply.text(terminal, json ? (rows == 0 ? "[]\n" : "]\n") : table.text());
    }
}
