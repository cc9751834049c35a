package io.gq.junit;

import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Injects a {@link GqBroker} into parameters of test methods, lifecycle methods and test constructors. Each test gets its own empty broker,
 * which is stopped after the test.
 *
 * <pre>
 * &#64;ExtendWith(GqExtension.class)
 * class OrdersTest {
 *     &#64;Test
 *     void shouldKeepOrders(GqBroker broker) {
 *         GqClient client = GqClient.connect(broker.bootstrap());
 * </pre>
 *
 * <p>All tests of a class share one broker if a {@code @BeforeAll} method takes it. They also share a broker that the constructor takes if
 * the class uses {@code @TestInstance(PER_CLASS)} or JUnit is older than 5.12.
 *
 * <p>On JDK 26 and later, run the tests with {@code --enable-final-field-mutation=ALL-UNNAMED}.
 *
 * <p>To change broker settings, register the extension in a field:
 * <code>&#64;RegisterExtension static GqExtension gq = GqExtension.with("topics.partitions=3");</code>
 */
public final class GqExtension implements ParameterResolver {

    private static final ExtensionContext.Namespace NAMESPACE = ExtensionContext.Namespace.create(GqExtension.class);

    private final List<String> settings;

    /** Creates an extension whose brokers use the default settings of a single-node cluster. */
    public GqExtension() {
        this(List.of());
    }

    private GqExtension(List<String> settings) {
        this.settings = settings;
    }

    /**
     * Returns an extension whose brokers use the given settings.
     *
     * @param settings broker settings, each in the form {@code key=value}
     */
    public static GqExtension with(String... settings) {
        return new GqExtension(List.of(settings));
    }

    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext rootContext) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == GqBroker.class;
    }

    @Override
    @SuppressWarnings("deprecation") // what came in its place is missing before JUnit 6
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return context.getStore(NAMESPACE)
                .getOrComputeIfAbsent(GqBroker.class, type -> new Running(GqBroker.start(settings)), Running.class)
                .broker();
    }

    /** JUnit closes it with the context that it was made for. */
    @SuppressWarnings("deprecation") // JUnit before 5.13 closes nothing else
    private record Running(GqBroker broker) implements ExtensionContext.Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            Closings.begin(broker);
        }
    }
}
