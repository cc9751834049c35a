import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;

/**
 * Copies picocli's classes into the CLI's jar as Java 8 class files, where they take precedence over the library. The JVM leaves picocli's
 * Java 5 files out of a class archive, and would load and verify them for every command. The code is unchanged; only stack maps are added.
 *
 * <p>The arguments are picocli's jar, which must also be on the class path, and the CLI's jar.
 */
final class ArchivablePicocli {

    private ArchivablePicocli() {}

    public static void main(String[] args) throws IOException {
        try (FileSystem library = FileSystems.newFileSystem(Path.of(args[0]));
                FileSystem cli = FileSystems.newFileSystem(Path.of(args[1]));
                Stream<Path> files = Files.walk(library.getPath("picocli"))) {
            // The time of the jar's other entries, so that two builds give the same bytes.
            FileTime time = Files.getLastModifiedTime(cli.getPath("META-INF/MANIFEST.MF"));
            for (Path file : files.sorted().toList()) {
                Path copy = cli.getPath(file.toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(copy);
                } else {
                    Files.write(copy, asJava8(Files.readAllBytes(file)));
                }
                Files.getFileAttributeView(copy, BasicFileAttributeView.class).setTimes(time, time, time);
            }
        }
    }

    private static byte[] asJava8(byte[] classFile) {
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_FRAMES);
        ClassVisitor raising = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public void visit(
                    int version, int access, String name, String signature, String parent, String[] interfaces) {
                super.visit(Math.max(version, Opcodes.V1_8), access, name, signature, parent, interfaces);
            }
        };
        new ClassReader(classFile).accept(raising, 0);
        return writer.toByteArray();
    }
}
