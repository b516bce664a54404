"""The gateway recipes, run in real proxies."""
