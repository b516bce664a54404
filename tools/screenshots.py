"""Takes the pictures of the web console and the customer portal; tools/screenshots runs it.

python screenshots.py KEYLEDGER FOLDER
"""

import base64
import pathlib
import re
import shutil
import subprocess
import sys
from collections.abc import Iterable

from playwright.sync_api import (  # type: ignore[import-not-found]
    Locator,
    Page,
    expect,
    sync_playwright,
)

SIZE = {"width": 1120, "height": 1040}
PORTAL_SIZE = {"width": 960, "height": 760}
BYTES_MAX = 150_000
LINK = re.compile(r"^ *console +(\S+)$", re.MULTILINE)
EXPORT = re.compile(
    r" *export KEYLEDGER_URL=(?P<KEYLEDGER_URL>\S+) KEYLEDGER_TOKEN=(?P<KEYLEDGER_TOKEN>\S+)"
)

# Playwright writes PNG, which is several times as large.
TO_WEBP = """async (png) => {
    const picture = await createImageBitmap(await (await fetch(png)).blob());
    const canvas = document.createElement('canvas');
    [canvas.width, canvas.height] = [picture.width, picture.height];
    canvas.getContext('2d').drawImage(picture, 0, 0);
    return canvas.toDataURL('image/webp', 0.8);
}"""


def as_webp(page: Page, png: bytes) -> bytes:
    url = page.evaluate(TO_WEBP, "data:image/png;base64," + base64.b64encode(png).decode())
    return base64.b64decode(url.partition(",")[2])


def save(page: Page, path: pathlib.Path, part: Locator | None = None, whole: bool = False) -> None:
    """Saves one element, the whole page, or else what fits the window."""
    expect(page.locator("[aria-busy=true], .skeleton")).to_have_count(0)
    page.mouse.move(0, 0)
    png = part.screenshot() if part else page.screenshot(full_page=whole)
    # The pages' content security policy would forbid the conversion.
    with page.context.new_page() as converter:
        picture = as_webp(converter, png)
    path.parent.mkdir(exist_ok=True)
    path.write_bytes(picture)
    print(f"{path}: {len(picture)} bytes")
    if len(picture) > BYTES_MAX:
        sys.exit(f"{path} is larger than {BYTES_MAX} bytes")


def follow(page: Page, *links: str) -> None:
    for name in links:
        page.get_by_role("link", name=name, exact=True).first.click()


def take_overview(page: Page, folder: pathlib.Path) -> None:
    expect(page.get_by_role("region", name="Top customers")).to_contain_text("Globex")
    for scheme in ("dark", "light"):
        page.emulate_media(color_scheme=scheme)
        save(page, folder / f"console-{scheme}.webp", whole=True)


def take_console(page: Page, folder: pathlib.Path) -> None:
    def shown(heading: str, height: int) -> None:
        expect(page.get_by_role("heading", level=1)).to_contain_text(heading)
        page.set_viewport_size(SIZE | {"height": height})

    follow(page, "Customers", "Globex")
    shown("Globex", 625)
    save(page, folder / "console-customer.webp")
    follow(page, "Keys")
    shown("API keys", 648)
    for count in ("Active", "Being denied"):
        page.get_by_role("button", name=count).click()
    save(page, folder / "console-keys.webp")
    follow(page, "Connect")
    shown("Connect", 690)
    save(page, folder / "console-connect.webp")
    follow(page, "Settings", "Plans")
    shown("Plans", 760)
    page.get_by_role("button", name="New plan").click()
    page.get_by_label("Name", exact=True).fill("Team")
    page.get_by_label("How many", exact=True).fill("50,000")
    page.get_by_label("Beyond that").select_option("unlimited")
    page.get_by_role("heading", name="New plan").click()
    save(page, folder / "console-plan.webp")


def take_portal(page: Page, link: str, folder: pathlib.Path) -> None:
    page.set_viewport_size(PORTAL_SIZE)
    page.goto(link)
    expect(page.get_by_role("heading", name="Your keys")).to_be_visible()
    save(page, folder / "portal.webp", page.get_by_role("main"))


def take(console: str, portal: str, folder: pathlib.Path) -> None:
    program = shutil.which("chromium") or shutil.which("chromium-headless-shell")
    if not program:
        sys.exit("Chromium is missing: install chromium or chromium-headless-shell")
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=program, args=("--no-sandbox",))
        context = browser.new_context(
            locale="en-GB", viewport=SIZE, device_scale_factor=2, reduced_motion="reduce"
        )
        page = context.new_page()
        page.goto(console)
        page.get_by_label("Your name").fill("Nora Lindqvist")
        page.get_by_role("button", name="Sign in").click()
        take_overview(page, folder)
        take_console(page, folder / "pictures")
        take_portal(context.new_page(), portal, folder / "pictures")
        browser.close()


def printed(lines: Iterable[str], pattern: re.Pattern[str]) -> re.Match[str]:
    return next(filter(None, map(pattern.match, lines)), None) or sys.exit(
        f"the server printed no line like {pattern.pattern}"
    )


def main() -> None:
    program, folder = sys.argv[1:]
    server = subprocess.Popen(
        [program, "serve", "--dev", "--demo", "--listen", "127.0.0.1:0", "--log-level", "error"],
        stdout=subprocess.PIPE,
        text=True,
    )
    try:
        assert server.stdout
        console = printed(server.stdout, LINK)[1]
        signed_in = printed(server.stdout, EXPORT).groupdict()

        def run(command: str, text_in: str = "") -> str:
            environment = signed_in | {"KEYLEDGER_WORKSPACE": "hostreach"}
            words = [program, *command.split()]
            return subprocess.check_output(words, env=environment, input=text_in, text=True)

        # Without a plan that has overage, the form would warn of a newer ledger format.
        run("plans create scale --name Scale --quota 5000000/month --overage unlimited")
        # Hostreach's own title is in Spanish.
        run("workspaces update hostreach -f -", '{"portal": {"texts": {"en": {"title": null}}}}')
        portal = run("customers portal Initech --quiet")
        take(console, portal.strip(), pathlib.Path(folder))
    finally:
        server.terminate()
        server.wait()


if __name__ == "__main__":
    main()
