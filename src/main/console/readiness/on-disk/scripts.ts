/** Compares a server's program and certificate with the files that its next start would load. Pure. */
import { X509Certificate } from 'node:crypto'
import { NO_PERMISSION, shellQuote } from '#main/ssh/shell'
import type { PresentedCertificate } from '../../engines/connection/certificate'

export interface NewerFile {
  readonly kind: 'program' | 'certificate'
  readonly path: string
  /** Tells one replacement from the next. Null if the file is gone. */
  readonly identity: string | null
}

/** Tells these scripts from all others. */
export const ON_DISK = '# What a start would load:'

/**
 * A start follows the path in the first word of the command, whose links may lead elsewhere by now. That word counts
 * only if it names a binary, since a wrapper may pass on its own name. Of sudo, it needs only `readlink` and `ls`.
 */
export const programScript = (pid: number, user: string): string => String.raw`${ON_DISK} the program
exec 2>/dev/null; p=/proc/${pid}
for who in '' ${shellQuote(user)} root; do exe=$(as_user "$who" readlink $p/exe) && break; done
[ -n "$exe" ] || { [ -d $p ] && exit ${NO_PERMISSION}; exit 1; }
identity() { as_user "$1" ls -Ldin -- "$2" | awk '{ print $1 "-" ($2 ~ /^d/ ? "" : $6) }'; }
[ "$(identity "$who" $p/root/)" = "$(identity '' /)" ] || exit 0
path=$(printf %s "$exe" | sed 's/ (deleted)$//')
file=$(tr '\000 ' '\n\n' <$p/cmdline | head -n 1)
case $file in /*) ;; *) file=$(dirname -- "$path")/$(basename -- "$file") ;; esac
[ -f "$file" ] && [ "$(head -c 4 -- "$file" | tail -c 3)" = ELF ] || file=$path
running=$(identity "$who" $p/exe); saved=$(identity '' "$file")
[ -n "$saved" ] || saved=$(identity "$who" "$file")
[ -n "$running" ] || exit ${NO_PERMISSION}
if [ -z "$saved" ]; then [ "$path" = "$exe" ] || printf 'newer - %s\n' "$path"
elif [ "$saved" != "$running" ] && ! as_user "$who" cmp -s $p/exe "$file"; then printf 'newer %s %s\n' "$saved" "$file"
fi`

export function newerProgram(output: string): NewerFile | null {
  const [, identity, path] = /^newer (-|\d+-\d+) (\/\P{Cc}{1,1024})$/mu.exec(output) ?? []
  if (identity === undefined || path === undefined) return null
  return { kind: 'program', path, identity: identity === '-' ? null : identity }
}

/** Only the first certificate leaves the host: the file may hold the key too. */
export const certificateScript = (path: string): string => `${ON_DISK} the certificate
as_reader ${shellQuote(path)} sed -n '/^-*BEGIN CERTIFICATE/,/^-*END CERTIFICATE/{p;/^-*END/q;}' ${shellQuote(path)}`

/** Throws if `pem` is no certificate. One that is older, or not valid now, is no reason to restart. */
export function newerCertificate(
  path: string,
  pem: string,
  presented: PresentedCertificate,
  nowMs: number,
): NewerFile | null {
  const { fingerprint256, validFrom, validTo } = new X509Certificate(pem)
  const [fromMs, toMs] = [Date.parse(validFrom), Date.parse(validTo)]
  const isNewer = fingerprint256 !== presented.fingerprint && fromMs >= presented.validFromMs
  return isNewer && fromMs <= nowMs && nowMs < toMs ? { kind: 'certificate', path, identity: fingerprint256 } : null
}
