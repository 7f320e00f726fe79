package org.consulkv.config.address;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The syntax of address templates, a part of Go's `text/template`: pipelines, parentheses,
/// variables, comments, `if`, `with`, `range` and `else`. A value is a text or a list, and is true
/// unless it is empty or 0. An element of a list is a list of one.
///
/// Threading: confined to one thread.
final class GoTemplate {
  private static final Pattern ACTION =
      Pattern.compile("(?:\\s*\\{\\{-\\s|\\{\\{)(.*?)(?:\\s-}}\\s*|}})", Pattern.DOTALL);
  private static final Pattern TOKEN =
      Pattern.compile("\\G(\"(?:[^\"\\\\]|\\\\.)*+\"|`[^`]*`|:=|[|(),]|[^\\s\"`|(),:]+)\\s*");
  private static final String MALFORMED = "expected functions separated by |";

  /// Bounds the nesting of blocks, and the search for actions, which takes quadratic time.
  private static final int MAX_CHARACTERS = 4096;

  private static final int MAX_PARENTHESES = 100;

  private final BiFunction<String, List<Object>, Object> functions;
  private final StringBuilder output = new StringBuilder();

  private sealed interface Node {}

  private record Text(String text) implements Node {}

  private record Action(List<String> tokens) implements Node {}

  private record Block(List<String> tokens, List<Node> body, List<Node> otherwise)
      implements Node {}

  private GoTemplate(BiFunction<String, List<Object>, Object> functions) {
    this.functions = functions;
  }

  /// @param functions calls a function by its name; `.` outside of blocks is one without arguments
  /// @throws AddressException if the template is invalid
  static String evaluate(String text, BiFunction<String, List<Object>, Object> functions) {
    if (text.length() > MAX_CHARACTERS) {
      throw new AddressException("longer than " + MAX_CHARACTERS + " characters");
    }
    Deque<Node> flat = new ArrayDeque<>();
    Matcher action = ACTION.matcher(text);
    int end = 0;
    while (action.find()) {
      flat.add(new Text(text.substring(end, action.start())));
      if (!action.group(1).strip().startsWith("/*")) {
        flat.add(new Action(tokens(action.group(1).strip())));
      }
      end = action.end();
    }
    flat.add(new Text(text.substring(end)));
    List<Node> nodes = nest(flat);
    if (!flat.isEmpty()) {
      throw new AddressException("end or else without if, with or range");
    }
    GoTemplate template = new GoTemplate(functions);
    template.run(nodes, new HashMap<>());
    return template.output.toString();
  }

  private static List<String> tokens(String action) {
    List<String> tokens = new ArrayList<>();
    Matcher token = TOKEN.matcher(action);
    int end = 0;
    while (token.find()) {
      tokens.add(token.group(1));
      end = token.end();
    }
    if (tokens.isEmpty() || end < action.length()) {
      throw new AddressException(MALFORMED);
    }
    if (Collections.frequency(tokens, "(") > MAX_PARENTHESES) {
      throw new AddressException("more than " + MAX_PARENTHESES + " parentheses in one action");
    }
    return tokens;
  }

  /// Takes the nodes up to the next `else` or `end` of this level.
  private static List<Node> nest(Deque<Node> flat) {
    List<Node> nodes = new ArrayList<>();
    while (!flat.isEmpty() && !isNext(flat, "else") && !isNext(flat, "end")) {
      Node node = flat.remove();
      if (node instanceof Action(List<String> tokens)
          && tokens.getFirst().matches("if|with|range")) {
        List<Node> body = nest(flat);
        List<Node> otherwise = List.of();
        if (isNext(flat, "else")) {
          flat.remove();
          otherwise = nest(flat);
        }
        if (!isNext(flat, "end")) {
          throw new AddressException(tokens.getFirst() + " without end");
        }
        flat.remove();
        node = new Block(tokens, body, otherwise);
      }
      nodes.add(node);
    }
    return nodes;
  }

  private static boolean isNext(Deque<Node> flat, String keyword) {
    return new Action(List.of(keyword)).equals(flat.peek());
  }

  /// @param variables includes `.` inside of blocks
  private void run(List<Node> nodes, Map<String, Object> variables) {
    for (Node node : nodes) {
      switch (node) {
        case Text(String text) -> output.append(text);
        case Block block -> run(block, new HashMap<>(variables));
        case Action(List<String> tokens) -> {
          Object value = value(tokens, variables);
          if (tokens.contains(":=")) {
            variables.put(tokens.getFirst(), value);
          } else if (value instanceof String text) {
            output.append(text);
          } else {
            throw new AddressException("the result is a list; use attr or join");
          }
        }
      }
    }
  }

  private void run(Block block, Map<String, Object> variables) {
    String keyword = block.tokens().getFirst();
    List<String> tokens = block.tokens().subList(1, block.tokens().size());
    List<String> declared = tokens.subList(0, Math.max(0, tokens.indexOf(":=")));
    Object value = value(tokens, variables);
    if (value.equals("") || value.equals("0") || value.equals(List.of())) {
      run(block.otherwise(), variables);
      return;
    }
    List<?> values =
        keyword.equals("range") && value instanceof List<?> list
            ? list.stream().map(List::of).toList()
            : List.of(value);
    for (int i = 0; i < values.size(); i++) {
      if (!declared.isEmpty()) {
        variables.put(declared.getFirst(), Integer.toString(i)); // of `$index, $element :=`
        variables.put(declared.getLast(), values.get(i));
      }
      if (!keyword.equals("if")) {
        variables.put(".", values.get(i));
      }
      run(block.body(), variables);
    }
  }

  /// Evaluates the pipeline that follows the declared variables, if there are any.
  private Object value(List<String> tokens, Map<String, Object> variables) {
    Deque<String> rest = new ArrayDeque<>(tokens.subList(tokens.indexOf(":=") + 1, tokens.size()));
    Object value = pipeline(rest, variables);
    if (!rest.isEmpty()) {
      throw new AddressException(MALFORMED);
    }
    return value;
  }

  private Object pipeline(Deque<String> tokens, Map<String, Object> variables) {
    Object value = command(tokens, List.of(), variables);
    while ("|".equals(tokens.peek())) {
      tokens.remove();
      value = command(tokens, List.of(value), variables);
    }
    return value;
  }

  /// @param input the result of the previous command, which becomes the last argument
  private Object command(Deque<String> tokens, List<Object> input, Map<String, Object> variables) {
    if (endsCommand(tokens)) {
      throw new AddressException(MALFORMED);
    }
    if (input.isEmpty() && !Character.isLetter(tokens.element().charAt(0))) {
      return operand(tokens, variables);
    }
    String function = tokens.remove();
    List<Object> arguments = new ArrayList<>();
    while (!endsCommand(tokens)) {
      arguments.add(operand(tokens, variables));
    }
    arguments.addAll(input);
    return functions.apply(function, arguments);
  }

  private static boolean endsCommand(Deque<String> tokens) {
    return tokens.isEmpty() || tokens.element().equals("|") || tokens.element().equals(")");
  }

  private Object operand(Deque<String> tokens, Map<String, Object> variables) {
    String token = tokens.remove();
    Object variable = variables.get(token);
    if (variable != null) {
      return variable;
    }
    return switch (token.charAt(0)) {
      case '"' -> token.substring(1, token.length() - 1).replaceAll("\\\\(.)", "$1");
      case '`' -> token.substring(1, token.length() - 1);
      case '$' -> throw new AddressException("undefined variable " + token);
      case '(' -> {
        Object value = pipeline(tokens, variables);
        if (!")".equals(tokens.poll())) {
          throw new AddressException("( without )");
        }
        yield value;
      }
      default ->
          token.equals(".") || token.startsWith("Get") ? functions.apply(token, List.of()) : token;
    };
  }
}
