package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.filter.JavadocLikePackageFilter;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiMethod;
import japicmp.model.JApiSemanticVersionLevel;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.NotFoundException;
import javassist.bytecode.AnnotationDefaultAttribute;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that programs written against a released API still compile, and still run without recompilation. */
@Tag("ci")
class ApiCompatibilityIT {
    /** A released module that exports packages. */
    record ReleasedModule(RecordedReleaseFiles release, Path jar, String module, Set<String> packages) {
        Path currentJar() {
            return RecordedReleaseFiles.currentJar(RecordedReleaseFiles.baseName(jar));
        }

        /**
         * Returns the released jars, followed by the current class path, which supplies the libraries that their
         * signatures mention.
         */
        List<Path> classPath() {
            return Stream.concat(release.files("jars").stream(), RecordedReleaseFiles.currentClassPath().stream())
                    .toList();
        }

        @Override
        public String toString() {
            return module + " of " + release;
        }
    }

    static List<ReleasedModule> apis() throws IOException {
        List<ReleasedModule> apis = new ArrayList<>();
        for (RecordedReleaseFiles release : RecordedReleaseFiles.withCommittedJars()) {
            List<String> exports = release.lines("exports.txt");
            int found = 0;
            for (Path jar : release.files("jars")) {
                String module = descriptor(jar).name();
                Set<String> packages = exports.stream()
                        .filter(line -> line.startsWith(module + " "))
                        .map(line -> line.substring(module.length() + 1))
                        .collect(Collectors.toSet());
                if (!packages.isEmpty()) {
                    apis.add(new ReleasedModule(release, jar, module, packages));
                    found += packages.size();
                }
            }
            assertEquals(exports.size(), found, release + " lacks the jar of a module in exports.txt");
        }
        return apis;
    }

    @ParameterizedTest
    @MethodSource("apis")
    void moduleKeepsItsNameAndExports(ReleasedModule api) {
        ModuleDescriptor current = descriptor(api.currentJar());
        assertEquals(api.module(), current.name());
        Set<String> exported = current.exports().stream()
                .filter(exports -> !exports.isQualified())
                .map(ModuleDescriptor.Exports::source)
                .collect(Collectors.toSet());
        assertTrue(exported.containsAll(api.packages()), "exported " + api.packages() + ", and exports " + exported);
    }

    @ParameterizedTest
    @MethodSource("apis")
    void classesAreBinaryAndSourceCompatible(ReleasedModule api) {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.setClassPathMode(JarArchiveComparatorOptions.ClassPathMode.TWO_SEPARATE_CLASSPATHS);
        options.setOldClassPath(api.classPath().stream().map(Path::toString).toList());
        options.setNewClassPath(RecordedReleaseFiles.currentClassPath().stream()
                .map(Path::toString)
                .toList());
        api.packages()
                .forEach(name -> options.getFilters().getIncludes().add(new JavadocLikePackageFilter(name, true)));
        // Allow abstract methods to gain a default. japicmp objects to that because a class might inherit two defaults
        // of one method.
        options.addOverrideCompatibilityChange(new JarArchiveComparatorOptions.OverrideCompatibilityChange(
                JApiCompatibilityChangeType.METHOD_ABSTRACT_NOW_DEFAULT, true, true, JApiSemanticVersionLevel.MINOR));

        // Private classes of raft-json implement interfaces of Kotlin, which only Kotlin programs bring.
        options.getIgnoreMissingClasses()
                .setIgnoreMissingClassRegularExpression(List.of(Pattern.compile("kotlin\\..*")));

        List<JApiClass> classes = new JarArchiveComparator(options)
                .compare(
                        new JApiCmpArchive(api.jar().toFile(), "released"),
                        new JApiCmpArchive(api.currentJar().toFile(), "current"));

        // Without this filter, a change to a private member makes its class count as incompatible.
        new OutputFilter(Options.newDefault()).filter(classes);
        assertFalse(classes.isEmpty(), "no class was compared");
        classes.forEach(type -> type.getMethods().removeIf(ApiCompatibilityIT::isNewElementWithDefault));
        List<JApiClass> broken = classes.stream()
                .filter(type ->
                        type.getOldClass().map(ApiCompatibilityIT::isAccessible).orElse(true))
                .filter(type -> !type.isBinaryCompatible() || !type.isSourceCompatible())
                .collect(Collectors.toCollection(ArrayList::new));
        assertTrue(broken.isEmpty(), () -> {
            Options report = Options.newDefault();
            report.setOutputOnlyModifications(true);
            return broken.stream().map(JApiClass::getFullyQualifiedName).toList() + "\n"
                    + new StdoutOutputGenerator(report, broken).generate();
        });
    }

    /** japicmp takes an annotation's new element for an abstract method, although no use of the annotation must name it. */
    private static boolean isNewElementWithDefault(JApiMethod method) {
        return method.getOldMethod().isEmpty()
                && method.getNewMethod().orElseThrow().getMethodInfo2().getAttribute(AnnotationDefaultAttribute.tag)
                        != null;
    }

    /** The types nested in a package-private interface are public, but no program can name them. */
    private static boolean isAccessible(CtClass type) {
        try {
            CtClass outer = type.getDeclaringClass();
            return (type.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0
                    && (outer == null || isAccessible(outer));
        } catch (NotFoundException e) {
            throw new AssertionError(e);
        }
    }

    /** A switch without a default stops compiling when a subtype or constant is added. japicmp does not report that. */
    @ParameterizedTest
    @MethodSource("apis")
    void sealedTypesAndEnumsHaveTheSameCases(ReleasedModule api) throws Exception {
        List<URL> urls = new ArrayList<>();
        for (Path entry : api.classPath()) {
            urls.add(entry.toUri().toURL());
        }
        try (JarFile jar = new JarFile(api.jar().toFile());
                URLClassLoader loader =
                        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            List<String> names = jar.stream()
                    .map(JarEntry::getName)
                    .filter(entry -> entry.endsWith(".class") && !entry.contains("-info"))
                    .map(entry -> entry.replace(".class", "").replace('/', '.'))
                    .filter(name -> api.packages().contains(name.substring(0, name.lastIndexOf('.'))))
                    .toList();
            assertFalse(names.isEmpty(), "no class was compared");
            for (String name : names) {
                Class<?> released = Class.forName(name, false, loader);
                if (isExported(released)) {
                    Class<?> current = Class.forName(name, false, getClass().getClassLoader());
                    assertEquals(cases(released), cases(current), name);
                }
            }
        }
    }

    private static boolean isExported(Class<?> type) {
        return Modifier.isPublic(type.getModifiers())
                && (type.getEnclosingClass() == null || isExported(type.getEnclosingClass()));
    }

    private static Set<String> cases(Class<?> type) {
        Stream<String> cases = type.isEnum()
                ? Arrays.stream(type.getEnumConstants()).map(constant -> ((Enum<?>) constant).name())
                : type.isSealed() ? Arrays.stream(type.getPermittedSubclasses()).map(Class::getName) : Stream.of();
        return cases.collect(Collectors.toCollection(TreeSet::new));
    }

    private static ModuleDescriptor descriptor(Path jar) {
        return ModuleFinder.of(jar).findAll().iterator().next().descriptor();
    }
}
