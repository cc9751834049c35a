package io.gq.partition.machine.command;

import io.gq.partition.machine.command.AppendEffect.Kind;
import java.util.List;

/** The kinds of effects that a form has a section for, in their encoded order. An append uses the first constant that it fits. */
@SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
enum AppendSections {
    NONE(""),
    LEVEL_2("an extended append without delays or contents", Kind.WAITS, Kind.CONTENTS),
    LEVEL_3("a level-3 append that changes no table", Kind.WAITS, Kind.IDS, Kind.DELAY, Kind.HALF),
    QUEUES("an append for queues without their commands", Kind.WAITS, Kind.IDS, Kind.DELAY, Kind.HALF, Kind.QUEUE),
    ROUTED("a routed append without marks", Kind.WAITS, Kind.IDS, Kind.DELAY, Kind.HALF, Kind.QUEUE, Kind.ROUTE);

    private static final List<AppendSections> ALL = List.of(values());

    private final String unneeded;
    private final List<Kind> kinds;

    /** @param unneeded the error for an append that an earlier constant would have fitted */
    AppendSections(String unneeded, Kind... kinds) {
        this.unneeded = unneeded;
        this.kinds = List.of(kinds);
    }

    static AppendSections of(PartitionCommand.Append append) {
        return of(append.effects(), append.transactional());
    }

    static AppendSections of(List<AppendEffect> effects, boolean tagged) {
        AppendSections needed = tagged ? LEVEL_3 : NONE;
        for (AppendEffect effect : effects) {
            AppendSections first = firstWith(effect.kind());
            needed = first.compareTo(needed) > 0 ? first : needed;
        }
        return needed;
    }

    private static AppendSections firstWith(Kind kind) {
        for (AppendSections sections : ALL) {
            if (sections.kinds.contains(kind)) {
                return sections;
            }
        }
        throw new IllegalStateException("No form has a section for " + kind + ".");
    }

    List<Kind> kinds() {
        return kinds;
    }

    String unneeded() {
        return unneeded;
    }

    boolean allowsTags() {
        return compareTo(LEVEL_3) >= 0;
    }
}
