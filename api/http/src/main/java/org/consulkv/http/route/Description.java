package org.consulkv.http.route;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.http.schema.Parameter;
import org.consulkv.http.schema.Schema;

/// The declaration of one operation of the OpenAPI document, which [Route#describe] begins.
/// Requests consult only its parameters.
///
/// Threading: filled by the thread that builds the route, then only read.
///
/// @param path with variables, such as `/v1/kv/{key}`
/// @param responses one type for each media type; likewise `bodies`, for the request
/// @param statuses besides 200, with the same body
/// @param permissions that the operation requires, in the words of rules
public record Description(
    String method,
    String path,
    String id,
    String summary,
    List<Schema> responses,
    List<Parameter> parameters,
    List<Schema> bodies,
    List<Integer> statuses,
    List<String> headers,
    List<Route.RequestHeader> requestHeaders,
    List<String> permissions) {
  Description(String method, String path, String id, String summary, List<Schema> responses) {
    this(
        method,
        path,
        id,
        summary,
        responses,
        new ArrayList<>(),
        new ArrayList<>(),
        new ArrayList<>(),
        new ArrayList<>(),
        new ArrayList<>(),
        new ArrayList<>());
  }
}
