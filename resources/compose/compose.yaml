# docs/guide/service.md has the steps.
services:
  quorate:
    image: quorate
    pull_policy: never
    hostname: quorate
    restart: unless-stopped
    ports: ["127.0.0.1:8443:8443"]
    volumes:
      - data:/var/lib/quorate
      - key:/var/lib/quorate-key
      # The whole folder, since a mount of one file misses the edits that replace it.
      - .:/etc/quorate:ro
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    # A running operation is rolled back first.
    stop_grace_period: 90s
    logging: { driver: local }

volumes:
  data:
  # Encrypts the passwords in `data`. Keep its copy apart from theirs.
  key:
