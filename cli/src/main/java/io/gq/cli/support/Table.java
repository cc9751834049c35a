package io.gq.cli.support;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Columns as wide as they need to be, numbers to the right, two blanks between. */
public final class Table {

    private final List<String> heads;
    private final List<List<String>> rows = new ArrayList<>();

    public Table(String... heads) {
        this.heads = List.of(heads);
    }

    public Table row(Object... cells) {
        List<String> row = new ArrayList<>();
        for (Object cell : cells) {
            row.add(Escapes.shown(String.valueOf(cell)).replace("\n", "\\n"));
        }
        rows.add(row);
        return this;
    }

    /** One line a row, each ended by LF. */
    public String text() {
        int[] widths = IntStream.range(0, heads.size()).map(this::width).toArray();
        List<Boolean> numeric =
                IntStream.range(0, heads.size()).mapToObj(this::numeric).toList();
        StringBuilder text = new StringBuilder();
        List<List<String>> all = new ArrayList<>(rows);
        all.add(0, heads);
        for (List<String> row : all) {
            StringBuilder line = new StringBuilder();
            for (int c = 0; c < heads.size(); c++) {
                String cell = row.get(c);
                String pad = " ".repeat(widths[c] - cell.length());
                line.append(c == 0 ? "" : "  ").append(numeric.get(c) ? pad + cell : cell + pad);
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }

    private int width(int column) {
        int width = heads.get(column).length();
        for (List<String> row : rows) {
            width = Math.max(width, row.get(column).length());
        }
        return width;
    }

    private boolean numeric(int column) {
        return !rows.isEmpty() && rows.stream().allMatch(row -> row.get(column).matches("-?\\d+|-|"));
    }
}
