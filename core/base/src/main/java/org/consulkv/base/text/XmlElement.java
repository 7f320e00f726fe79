package org.consulkv.base.text;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/// An element in an answer of AWS.
public record XmlElement(Element element) {
  public static XmlElement parse(String text) throws IOException {
    try {
      DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
      factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
      DocumentBuilder parser = factory.newDocumentBuilder();
      parser.setErrorHandler(new DefaultHandler()); // the default prints to standard error
      return new XmlElement(
          parser.parse(new InputSource(new StringReader(text))).getDocumentElement());
    } catch (ParserConfigurationException | SAXException e) {
      throw new IOException("the response is not XML", e);
    }
  }

  /// Returns the elements at a path of names, in which `*` matches any name.
  public List<XmlElement> all(String... path) {
    List<XmlElement> found = List.of(this);
    for (String name : path) {
      found = found.stream().flatMap(parent -> parent.children(name).stream()).toList();
    }
    return found;
  }

  /// Returns the text of the first element at a path; empty if there is none.
  public String text(String... path) {
    List<XmlElement> found = all(path);
    return found.isEmpty() ? "" : found.getFirst().element.getTextContent().strip();
  }

  private List<XmlElement> children(String name) {
    List<XmlElement> children = new ArrayList<>();
    for (Node node = element.getFirstChild(); node != null; node = node.getNextSibling()) {
      if (node instanceof Element child && (name.equals("*") || name.equals(child.getTagName()))) {
        children.add(new XmlElement(child));
      }
    }
    return children;
  }
}
