"""The data directory: crashes, damage, full disks, backups and restores."""
