package io.gq.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;

/** The replacement of a piece of text in one class of the product. */
record Mutation(Path source, String right, String wrong) {

    /** @param className with slashes, and without the module's folder */
    static Mutation of(String module, String className, String right, String wrong) {
        return new Mutation(Path.of("../..", module, "src/main/java", className + ".java"), right, wrong);
    }

    String mutatedSource() throws IOException {
        String text = Files.readString(source);
        assertThat(text).as("the line to break in %s", source).contains(right);
        return text.replace(right, wrong);
    }

    /** Compiles the broken class into the directory. */
    void plant(Path directory) throws IOException {
        Path broken = Files.writeString(directory.resolve(source.getFileName()), mutatedSource());
        String[] arguments = {"-proc:none", "-cp", Simulator.CLASS_PATH, "-d", directory.toString(), broken.toString()};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
    }
}
