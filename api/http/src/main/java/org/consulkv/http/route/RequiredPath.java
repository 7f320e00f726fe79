package org.consulkv.http.route;

/// The name or ID at the end of a path, where an endpoint needs one.
public final class RequiredPath {
  private RequiredPath() {}

  /// @param error the message of the response with status 400 if it is empty
  public static String rest(ApiRequest request, String error) {
    String rest = request.restText();
    if (rest.isEmpty()) {
      throw ApiRequest.badRequest(error);
    }
    return rest;
  }
}
