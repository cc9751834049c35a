package io.gq.spring;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The application's mapper, of either version of Jackson. It decides how classes map to JSON, but its settings that would lose a value or
 * change the envelope do not apply to writing, because they are meant for the application's web API. Thread-safe.
 */
interface JsonLibrary {

    String FUTURE = "A future has no JSON form; wait for it, and pass its value.";

    /** Writes compact, standard JSON in UTF-8. */
    void write(Object value, OutputStream out) throws IOException;

    /** Reads one value as the application's mapper does, or else without the root name or type ids that only this mapper expects. */
    @Nullable
    Object read(String json, Type type) throws IOException;

    /** Decides by the standard, whatever extensions the application's mapper accepts. */
    boolean isJson(String text) throws IOException;

    String quote(String text);

    /** Returns a method's parameter types, with the type variables that a subclass binds replaced at any depth. */
    List<Type> parameterTypes(Class<?> subclass, Method method);

    Class<?> rawClass(Type type);

    /** Returns true if the type can hold any string unchanged, also as a tree or an optional. */
    boolean holdsText(Type type);

    String describe(Type type);
}
