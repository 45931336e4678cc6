/**
 * The GNU options that the frame of a repair uses, for images that have only BusyBox. They suffice to save and rename
 * files. Rewinds and copies also select what to delete by tests that BusyBox's `find` lacks. Pure.
 */

export const LACKS_GNU = 'Its image lacks the GNU tools that a repair needs, as Alpine images do.'

export const NEEDS_GNU = `
[ "$(find / -prune -printf x 2>&1)" = x ] && readlink -m / >/dev/null || fail '${LACKS_GNU}'`

/** Only changes take locks and start jobs. */
export const NEEDS_UTIL_LINUX = `flock -sw 1 / true && command -v setsid >/dev/null && setsid -f true || fail '${LACKS_GNU}'`

/** Each function handles only the forms in use, and passes any other to the program. They suit GNU programs too. */
export const BUSYBOX_FUNCTIONS = String.raw`
if command -v busybox >/dev/null; then
  [ "$(find / -print -quit 2>&1)" = / ] || fail '${LACKS_GNU}'
  readlink() (
    [ "$1" = -m ] || exec readlink "$@"
    for path; do :; done; rest=
    until [ -e "$path" ]; do rest=/$(basename "$path")$rest; path=$(dirname "$path"); done
    case $rest/ in */../*) exit 1 ;; esac
    path=$(realpath "$path") && printf '%s\n' "$path$rest" | tr -s /
  )
  flock() (
    case $1 in -w) mode=-x ;; -sw) mode=-s ;; *) exec flock "$@" ;; esac
    left=$2; shift 2
    until command flock -n $mode "$@"; do [ $((left -= 1)) -ge 0 ] || exit 1; sleep 1; done
  )
  setsid() ( [ "$1" = -f ] || exec setsid "$@"; shift; exec setsid "$@" 3>&- & )
  cp() ( [ "$2" = --reflink=auto ] || exec cp "$@"; flags=$1; shift 2; exec cp "$flags" "$@" )
  du() ( case $2 in --exclude=*) exec du "$1" "$3" ;; esac; exec du "$@" )
  xargs() ( [ "$1" = -rd ] || exec xargs "$@"; shift 2; tr '\n' '\0' | command xargs -0r "$@" )
  find() (
    case $2:$3 in
      -printf:x) echo x ;;
      -newermt:@*) [ "$(stat -c %Y "$1")" -gt "$(echo "$3" | tr -d @)" ] && echo "$1" ;;
      *) exec find "$@" ;;
    esac
  )
else${NEEDS_GNU}
fi`
