/**
 * How a script reaches the POSIX shell of a host. A server hands each command to the user's login shell, which may be
 * fish or csh and reads quotes in its own way. So the command is always the same, and the script follows on standard
 * input as one line.
 */

/** `read` takes one line and not a byte more: what follows is for the script. */
export const SHELL_COMMAND = `exec /bin/sh -c 'IFS= read -r line && eval "$(printf %b "$line")"'`

/**
 * The script as the first line of input, as `printf %b` reads it: only a backslash and the end of a line mean something
 * there.
 */
export const scriptLine = (script: string): string =>
  `${script.replaceAll('\\', String.raw`\\`).replaceAll('\n', String.raw`\n`)}\n`

/** One word of a script, whatever it holds but a zero byte. */
export const quoted = (word: string): string => `'${word.replaceAll("'", String.raw`'\''`)}'`
