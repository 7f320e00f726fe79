package org.consulkv.architecture;

import static com.google.errorprone.BugPattern.SeverityLevel.WARNING;
import static java.util.Objects.requireNonNull;

import com.google.errorprone.BugPattern;
import com.google.errorprone.VisitorState;
import com.google.errorprone.bugpatterns.BugChecker;
import com.google.errorprone.matchers.Description;
import com.google.errorprone.util.ASTHelpers;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.tools.javac.code.Symbol;
import com.sun.tools.javac.code.Symbol.ClassSymbol;
import com.sun.tools.javac.code.Symbol.MethodSymbol;
import com.sun.tools.javac.code.Type;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import javax.lang.model.element.ElementKind;

/// An Error Prone check that keeps hash tables fast if a user chooses keys with equal hash codes.
///
/// Such texts are easy to make: `Aa` and `BB` collide, and so do all their concatenations.
/// `HashMap` and its relatives then search a tree, but only if the key's own class implements
/// `Comparable` of itself. Otherwise n keys cost n² comparisons. The tables of `Map.copyOf` and
/// `Set.copyOf` probe linearly, and cost that much with any key.
///
/// A key is exempt if no text decides its hash code. If no user can choose the keys of a table, say
/// why beside `@SuppressWarnings("CollidingKeys")`. Keys of type `Object`, of an open interface or
/// of a type variable are not checked: wrap them in an `OrderedKey`. The classes of a sealed key
/// cannot be compared with each other, so their hash codes must differ.
@BugPattern(
    summary = "Keys with equal hash codes make this table slow",
    severity = WARNING,
    linkType = BugPattern.LinkType.NONE)
public final class CollidingKeys extends BugChecker
    implements BugChecker.MethodInvocationTreeMatcher,
        BugChecker.NewClassTreeMatcher,
        BugChecker.MemberReferenceTreeMatcher {
  private static final Pattern PROBING =
      Pattern.compile("(Set|Map)\\.copyOf|Collectors\\.toUnmodifiable(Set|Map)");
  private static final Pattern CHAINING =
      Pattern.compile(
          "(Linked|Concurrent)?Hash(Map|Set)\\.(<init>|new\\w+)|Stream\\.distinct"
              + "|Collectors\\.(toSet|to(Concurrent)?Map|groupingBy(Concurrent)?)"
              + "|HashTables\\.copyOf|HashCopies\\.of");
  private static final Set<String> CHOSEN =
      Set.of("java.lang.String", "java.net.URI", "java.util.UUID");
  private static final Pattern CONTAINER =
      Pattern.compile("java\\.util\\.(\\w*(List|Set|Map|Collection)|Optional|Map\\.Entry)");

  @Override
  public Description matchMethodInvocation(MethodInvocationTree call, VisitorState state) {
    return check(call, ASTHelpers.getSymbol(call), requireNonNull(ASTHelpers.getType(call)), state);
  }

  @Override
  public Description matchNewClass(NewClassTree call, VisitorState state) {
    return check(call, ASTHelpers.getSymbol(call), requireNonNull(ASTHelpers.getType(call)), state);
  }

  @Override
  public Description matchMemberReference(MemberReferenceTree reference, VisitorState state) {
    Type function = state.getTypes().findDescriptorType(ASTHelpers.getType(reference));
    return check(reference, ASTHelpers.getSymbol(reference), function.getReturnType(), state);
  }

  private Description check(
      ExpressionTree tree, MethodSymbol method, Type result, VisitorState state) {
    String name = method.owner.getSimpleName() + "." + method.getSimpleName();
    boolean probes = PROBING.matcher(name).matches();
    // A collector with a supplier fills the map that it is given.
    boolean isSupplied = method.params().stream().anyMatch(it -> isNamed(it.type, "Supplier"));
    if (!(probes || CHAINING.matcher(name).matches()) || isSupplied || !isProduct(state)) {
      return Description.NO_MATCH;
    }
    Type table = isNamed(result, "Collector") ? result.getTypeArguments().last() : result;
    if (table.getTypeArguments().isEmpty()) {
      return Description.NO_MATCH;
    }
    Type key = ASTHelpers.getUpperBound(table.getTypeArguments().head, state.getTypes());
    if (!hashesText(key, new HashSet<>(), state) || (!probes && isOrdered(key, state))) {
      return Description.NO_MATCH;
    }
    return buildDescription(tree)
        .setMessage(
            probes
                ? "Slow for keys with equal hash codes: use HashTables.copyOf, or toMap or toSet"
                : "Slow for keys with equal hash codes: see OrderedKey, or let "
                    + key
                    + " implement Comparable")
        .build();
  }

  private static boolean isProduct(VisitorState state) {
    String file = state.getPath().getCompilationUnit().getSourceFile().getName();
    return StaticAnalysis.isMainCode(state)
        && !file.startsWith(Repository.ROOT.resolve("tests").toString());
  }

  private static boolean isNamed(Type type, String name) {
    return type.tsym.getSimpleName().contentEquals(name);
  }

  /// Follows `HashMap.comparableClassFor`, which ignores an inherited `Comparable`.
  private static boolean isOrdered(Type key, VisitorState state) {
    if (!(key.tsym instanceof ClassSymbol type)) {
      return false;
    }
    if (type.isSealed()) {
      return type.getPermittedSubclasses().stream()
          .allMatch(it -> !hashesText(it, new HashSet<>(), state) || isOrdered(it, state));
    }
    return type.getTypeParameters().isEmpty()
        && type.getInterfaces().stream()
            .anyMatch(
                it -> isNamed(it, "Comparable") && it.getTypeArguments().head.tsym.equals(type));
  }

  private static boolean hashesText(Type type, Set<Symbol> seen, VisitorState state) {
    Type bound = ASTHelpers.getUpperBound(type, state.getTypes());
    if (bound.isPrimitive() || !(bound.tsym instanceof ClassSymbol symbol)) {
      return false;
    }
    String name = symbol.getQualifiedName().toString();
    if (CONTAINER.matcher(name).matches()) {
      return bound.getTypeArguments().stream()
          .anyMatch(it -> isNamed(it, "Object") || hashesText(it, seen, state));
    }
    if (!name.startsWith("org.consulkv.")
        && !ASTHelpers.enclosingPackage(symbol).orElseThrow().isUnnamed()) {
      return CHOSEN.contains(name);
    }
    if (!seen.add(symbol)) {
      return false;
    }
    if (symbol.isSealed()) {
      return symbol.getPermittedSubclasses().stream().anyMatch(it -> hashesText(it, seen, state));
    }
    if (symbol.getKind() == ElementKind.RECORD) {
      return symbol.getRecordComponents().stream().anyMatch(it -> hashesText(it.type, seen, state));
    }
    return ASTHelpers.getEnclosedElements(symbol).stream()
        .anyMatch(it -> it.name.contentEquals("hashCode"));
  }
}
