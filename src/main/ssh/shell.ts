/**
 * Passes a script to a host's POSIX shell. A server runs each command in the user's login shell, which may be fish or
 * csh and has its own quoting rules. So the command is constant, and the script follows on standard input as one line.
 */
import { t, type Text } from '#core/base'

/** `read` consumes exactly one line, so the remaining input goes to the script. */
export const SHELL_COMMAND = `exec /bin/sh -c 'IFS= read -r line && eval "$(printf %b "$line")"'`

/** Encodes the script as the first input line for `printf %b`, where only backslashes and newlines are special. */
export const scriptLine = (script: string): string =>
  `${script.replaceAll('\\', String.raw`\\`).replaceAll('\n', String.raw`\n`)}\n`

/** Quotes a string as one shell word. It may contain anything except NUL. */
export const shellQuote = (word: string): string => `'${word.replaceAll("'", String.raw`'\''`)}'`

/** The exit code of the functions of `PRIVILEGES` without permission: EX_NOPERM. */
export const NO_PERMISSION = 77

/**
 * Defines two shell functions, which never prompt. Without permission they print what is missing on standard error, and
 * return `NO_PERMISSION`. Sudo logs its arguments, so secrets belong on standard input.
 *
 * - `as_user USER PROGRAM…` runs a program as that user: directly, by `runuser`, or by `sudo -n`.
 * - `as_reader PATH PROGRAM…` runs it as the first who may read the path: the SSH user, its owner, or root.
 *
 * `owner_of PATH` prints the owner of a path, or of its nearest visible ancestor. `may_sudo USER PROGRAM…` tells
 * whether sudo would run it without a password, which `sudo -l` alone does not.
 */
export const PRIVILEGES = String.raw`PATH=$PATH:/usr/sbin:/sbin
may_sudo() {
  q_target=$1; shift
  sudo -nlu "$q_target" -- "$@" && { sudo -nl | grep -E "\((ALL|$q_target)[^)]*\).*NOPASSWD:.*( ALL|/$(basename "$1"))" ||
    sudo -nu "$q_target" true; }
} </dev/null >/dev/null 2>&1
q_become() {
  q_as=; q_user=$1; shift
  case $q_user in "" | "$(id -un)") return ;; *[!A-Za-z0-9._@-]*) return 1 ;; esac
  if [ "$(id -u)" = 0 ]; then q_as="runuser -u $q_user --"
  elif may_sudo "$q_user" "$@"; then q_as="sudo -nHu $q_user --"
  else may_sudo root runuser && q_as="sudo -n runuser -u $q_user --"; fi
} </dev/null >/dev/null 2>&1
q_deny() { echo "quorate: no permission. Add $1" >&2; return ${NO_PERMISSION}; }
q_sudoers() { q_deny "to sudoers: $(id -un) ALL=($1) NOPASSWD: $2"; }
q_visible() { q_path=$1; until [ -e "$q_path" ] || [ "$q_path" = . ]; do q_path=$(dirname -- "$q_path"); done; }
owner_of() { q_visible "$1"; ls -ldL -- "$q_path" | awk '{ print $3 }'; }
as_user() {
  if q_become "$@"; then shift; $q_as "$@"
  elif [ "$1" = root ]; then q_sudoers root "$(command -v "$2" || echo ALL)"
  else q_sudoers "$1" ALL; fi
}
as_reader() {
  q_visible "$1"; shift
  if [ -r "$q_path" ] && { [ ! -d "$q_path" ] || [ -x "$q_path" ]; }; then "$@"; return; fi
  q_owner=$(owner_of "$q_path")
  if q_become "$q_owner" "$@" || q_become root "$@"; then $q_as "$@"; return; fi
  q_group=$(ls -ldL -- "$q_path" | awk '$1 ~ /^....r/ && $4 != "root" { print $4 }')
  if [ -n "$q_group" ]; then q_deny "$(id -un) to the group $q_group."
  elif [ "$q_owner" = root ]; then q_deny "$(id -un) to a group, and let that group read $q_path."
  else q_sudoers "$q_owner" ALL; fi
}`

/** Returns the remedy that a function of `PRIVILEGES` printed, or null if it had permission. */
export function missingPermission(output: string): Text | null {
  const [, grant] = /^quorate: no permission\. Add (.{1,300})$/m.exec(output) ?? []
  if (grant === undefined)
    return /^sudo: a password is required$/m.test(output) ? t`Add NOPASSWD to the SSH user’s line in sudoers.` : null
  const [, line] = /^to sudoers: (.+)/.exec(grant) ?? []
  if (line) return t`Add to sudoers: ${line}`
  const [, user, group] = /^(\S+) to the group (.+)\.$/.exec(grant) ?? []
  return user && group ? t`Add ${user} to the group ${group}.` : `Add ${grant}`
}

/** Like `missingPermission`, but a log is no reason to allow every command as the owner of the data. */
export function missingLogPermission(output: string): Text | null {
  return /^quorate: no permission\. Add to sudoers: .*: ALL$/m.test(output)
    ? t`If the log is inside the data directory, have the server write it elsewhere. Then let a group of the SSH user read it, or run the host section of the grants script.`
    : missingPermission(output)
}
