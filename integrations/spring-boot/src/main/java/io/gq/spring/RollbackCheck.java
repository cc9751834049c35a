package io.gq.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;

/**
 * Finds the checked exceptions after which Spring would commit a handler's transaction. It is the only class that needs
 * spring-tx, which is optional.
 */
final class RollbackCheck {

    private RollbackCheck() {}

    /** Returns a declared exception that commits the method's transaction, although no rule asks for that. */
    static Optional<Class<?>> committing(ListableBeanFactory beans, Class<?> type, Method method) {
        return writing(beans, type, method)
                .flatMap(attribute ->
                        Arrays.stream(method.getExceptionTypes()).filter(thrown -> commits(attribute, sample(thrown))))
                .findFirst();
    }

    /** Returns true if the method runs in a transaction that can write. */
    static boolean isTransactional(ListableBeanFactory beans, Class<?> type, Method method) {
        return writing(beans, type, method).findAny().isPresent();
    }

    private static Stream<TransactionAttribute> writing(ListableBeanFactory beans, Class<?> type, Method method) {
        return beans.getBeanProvider(TransactionAttributeSource.class).stream()
                .map(source -> source.getTransactionAttribute(method, type))
                .filter(Objects::nonNull)
                .filter(RollbackCheck::writes);
    }

    private static boolean writes(TransactionAttribute attribute) {
        return switch (attribute.getPropagationBehavior()) {
            case TransactionDefinition.PROPAGATION_SUPPORTS,
                    TransactionDefinition.PROPAGATION_NOT_SUPPORTED,
                    TransactionDefinition.PROPAGATION_NEVER -> false;
            default -> !attribute.isReadOnly();
        };
    }

    private static boolean commits(TransactionAttribute attribute, Throwable failure) {
        boolean deliberate = attribute instanceof RuleBasedTransactionAttribute rules
                && rules.getRollbackRules().stream().anyMatch(rule -> rule.getDepth(failure) >= 0);
        return !deliberate && !attribute.rollbackOn(failure);
    }

    /** Spring's rules accept only instances. Exception stands in for Throwable, because errors roll back by default. */
    private static Throwable sample(Class<?> thrown) {
        if (thrown.equals(Throwable.class)) {
            return new Exception();
        }
        return Modifier.isAbstract(thrown.getModifiers())
                ? sample(thrown.getSuperclass())
                : (Throwable) new SpringObjenesis().newInstance(thrown, false);
    }
}
