/**
 * Passes a script to a host's POSIX shell. A server runs each command in the user's login shell, which may be fish or
 * csh and has its own quoting rules. So the command is constant, and the script follows on standard input as one line.
 */

/** `read` consumes exactly one line, so the remaining input goes to the script. */
export const SHELL_COMMAND = `exec /bin/sh -c 'IFS= read -r line && eval "$(printf %b "$line")"'`

/** Encodes the script as the first input line for `printf %b`, where only backslashes and newlines are special. */
export const scriptLine = (script: string): string =>
  `${script.replaceAll('\\', String.raw`\\`).replaceAll('\n', String.raw`\n`)}\n`

/** Quotes a string as one shell word. It may contain anything except NUL. */
export const shellQuote = (word: string): string => `'${word.replaceAll("'", String.raw`'\''`)}'`
