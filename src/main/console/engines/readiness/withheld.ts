/**
 * Secrets that stay on their server. In place of such a value it sends what may be shown, and a checksum of the whole:
 * `?~9f86~`. These 16 bits of its SHA-256 tell values apart, and are too few to identify one.
 *
 * The patterns are lower-case, and valid in PostgreSQL, MySQL and awk.
 */
export const CHECKSUM_DIGITS = 4
const CHECKSUM = /~[\da-f]*~$/

/** How the name of a setting ends that holds a secret. Other names that end in `key` are those of files. */
export const SECRET_NAME =
  '(pass|password|passwd|passphrase|pwd|auth|secret|token|credentials?|(api|access|secret|encryption|file)[_-]?key)'
/** No secret, whatever the setting's name. */
export const SWITCH = '^(on|off|true|false|yes|no|[0-9])?$'
/** A statement with one of these may quote a secret, so only what precedes its first string is sent. */
export const SECRET_STATEMENT = 'passw|passphrase|identified|secret[a-z_]*[ =]|_auth|conninfo|_command|://'

export const withheld = (sha256: string): string => `?~${sha256.slice(0, CHECKSUM_DIGITS)}~`
export const withoutChecksum = (value: string): string => value.replace(CHECKSUM, '')

/** Wraps a script that prints settings. What follows `lead` at the start of a line is unquoted and withheld. */
export const withholdingOnHost = (script: string, lead: string): string => String.raw`print_settings() (
${script}
)
lines=$(print_settings); code=$?
printf '%s\n' "$lines" | awk -v checksum='echo "?~$(sha256sum | cut -c 1-${CHECKSUM_DIGITS})~"' '
  !match(tolower($0), /^${lead}/) { print; next }
  { name = substr($0, 1, RLENGTH); rest = substr($0, RLENGTH + 1); value = ""; sub(/[ \t\r]+$/, "", rest) }
  { isEscaped = rest ~ /^".*"$/ }
  isEscaped || rest ~ /^\047.*\047$/ { rest = substr(rest, 2, length(rest) - 2) }
  { while (isEscaped && (at = index(rest, "\\"))) { value = value substr(rest, 1, at - 1) substr(rest, at + 1, 1); rest = substr(rest, at + 2) } }
  tolower(value rest) ~ /${SWITCH}/ { print; next }
  { printf "%s", name; fflush(); printf "%s", value rest | checksum; close(checksum) }' && exit $code`
