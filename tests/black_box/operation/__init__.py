"""Starting, deploying and monitoring the server."""
