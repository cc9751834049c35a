package io.gq.broker.routes.rules;

import java.util.List;
import java.util.function.Predicate;

/** A parsed condition. Immutable. */
sealed interface Condition {
    /** UNKNOWN arises if the value is not valid JSON. It survives negation, so such a record matches neither a test nor its opposite. */
    enum Truth {
        FALSE,
        UNKNOWN,
        TRUE;

        static Truth of(boolean value) {
            return value ? TRUE : FALSE;
        }
    }

    Truth evaluate(RecordFields record);

    record Not(Condition operand) implements Condition {
        @Override
        public Truth evaluate(RecordFields record) {
            Truth truth = operand.evaluate(record);
            return truth == Truth.UNKNOWN ? truth : Truth.of(truth == Truth.FALSE);
        }
    }

    /** @param decisive the value of an operand that decides the result: FALSE for {@code and}, TRUE for {@code or} */
    record Junction(Truth decisive, List<Condition> operands) implements Condition {
        @Override
        public Truth evaluate(RecordFields record) {
            Truth result = Truth.of(decisive == Truth.FALSE);
            for (Condition operand : operands) {
                Truth truth = operand.evaluate(record);
                if (truth == decisive) {
                    return truth;
                }
                result = truth == Truth.UNKNOWN ? truth : result;
            }
            return result;
        }
    }

    /** Tests one field. A field that is absent fails every test. */
    record Comparison(Field field, Predicate<Value> test) implements Condition {
        @Override
        public Truth evaluate(RecordFields record) {
            Value value = record.get(field);
            if (value == null) {
                return field.kind() == Field.Kind.JSON && record.unparsable() ? Truth.UNKNOWN : Truth.FALSE;
            }
            return Truth.of(test.test(value));
        }
    }

    /** @param name the header's name or the JSON pointer; empty for the key */
    record Field(Kind kind, String name) {
        enum Kind {
            KEY,
            HEADER,
            JSON
        }
    }
}
