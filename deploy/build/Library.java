import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;

/**
 * A third-party jar of the distribution, as its pom describes it.
 *
 * @param jar the file in the distribution
 */
record Library(String group, String artifact, String version, List<Licence> licences, Path jar) {

    /** The address is empty if the pom has none. */
    record Licence(String name, String url) {}

    /** Reads the pom that lies beside {@code original} in Maven's local repository. */
    static Library read(Path repository, Path original, Path shipped) throws IOException {
        Path folder = repository.toRealPath().relativize(original.getParent().toRealPath());
        String version = folder.getFileName().toString();
        String artifact = folder.getParent().getFileName().toString();
        String group = folder.getParent().getParent().toString().replace('/', '.');
        return new Library(
                group, artifact, version, licences(repository, group, artifact, version), shipped);
    }

    /** A pom without licences has those of its parent. */
    private static List<Licence> licences(
            Path repository, String group, String artifact, String version) throws IOException {
        Path pom =
                repository.resolve(
                        group.replace('.', '/'),
                        artifact,
                        version,
                        artifact + "-" + version + ".pom");
        Element project = parse(pom);
        List<Licence> own =
                children(project, "licenses").stream()
                        .flatMap(all -> children(all, "license").stream())
                        .map(licence -> new Licence(text(licence, "name"), text(licence, "url")))
                        .toList();
        if (!own.isEmpty()) return own;
        Element parent =
                children(project, "parent").stream()
                        .findFirst()
                        .orElseThrow(() -> new IOException(pom + " names no licence"));
        return licences(
                repository,
                text(parent, "groupId"),
                text(parent, "artifactId"),
                text(parent, "version"));
    }

    private static Element parse(Path pom) throws IOException {
        try {
            var factory = DocumentBuilderFactory.newInstance();
            factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            return factory.newDocumentBuilder().parse(pom.toFile()).getDocumentElement();
        } catch (ParserConfigurationException | SAXException unreadable) {
            throw new IOException("cannot read " + pom, unreadable);
        }
    }

    private static List<Element> children(Element parent, String name) {
        var found = new ArrayList<Element>();
        for (Node child = parent.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Element element && element.getTagName().equals(name))
                found.add(element);
        }
        return found;
    }

    private static String text(Element parent, String name) {
        return children(parent, name).stream()
                .map(child -> child.getTextContent().strip().replaceAll("\\s+", " "))
                .collect(Collectors.joining());
    }
}
