"""Text files as people save, mail and copy them, with nothing changed that they say."""

import re


def savings_of(text):
    """Pairs of a name and a file's bytes; `text` ends in one newline."""
    marked = "\ufeff" + text
    return {
        "as it is": text.encode(),
        "with a byte-order mark": marked.encode(),
        "in UTF-16": marked.encode("utf-16-le"),
        "in big-endian UTF-16": marked.encode("utf-16-be"),
        "with the line ends of Windows": text.replace("\n", "\r\n").encode(),
        "with the line ends of old Macs": text.replace("\n", "\r").encode(),
        "without the last newline": text[:-1].encode(),
        "with one newline more": text.encode() + b"\n",
        "with blank lines around": b"\n" + text.encode() + b"\r\n \n\n",
        "with spaces at the ends of lines": text.replace("\n", "  \n").encode(),
    }


def mailed(text):
    """The same for signed notes: what mail programs and web pages do to them."""
    return {
        "quoted": "".join(f"> {line}\n" for line in text.splitlines()).encode(),
        "broken at a space": re.sub("(\u2014 [^ ]+) ", r"\1\n", text).encode(),
        "with two hyphens for the dash": text.replace("\u2014", "--").encode(),
        "with other spaces": text.replace(" ", "\u00a0").encode(),
    }
