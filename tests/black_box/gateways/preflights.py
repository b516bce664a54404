"""A browser's CORS preflight, and the response that libraries and gateway recipes send to it."""

PREFLIGHT = {
    "Origin": "https://shop.example.com",
    "Access-Control-Request-Method": "POST",
    "Access-Control-Request-Headers": "x-api-key",
}
# Without Access-Control-Allow-Credentials: no page may have the user's cookies sent along.
PERMISSION = {
    "access-control-allow-origin": "*",
    "access-control-allow-methods": "GET,HEAD,POST,PUT,PATCH,DELETE,*",
    "access-control-allow-headers": "Authorization,Content-Type,X-Api-Key,*",
    "access-control-max-age": "600",
}


def cors_headers(answer):
    """A header that comes twice is joined, as a browser joins it."""
    names = {name.lower() for name in answer.headers}
    return {
        name: ",".join(answer.headers.get_all(name)).replace(" ", "")
        for name in names
        if name.startswith("access-control-")
    }
