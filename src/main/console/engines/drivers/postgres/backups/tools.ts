/** Reads the catalogues of pgBackRest and Barman. Both pass over a missing segment, so the files are listed. */
import * as v from 'valibot'
import { errorText, t, TextError, type Text } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import type { Repository } from '#console/engines/backups'
import { timelineOf, type BaseBackup, type WalRange } from './wal'

export interface Contents {
  /** The complete ones, newest first. */
  readonly backups: readonly BaseBackup[]
  /** The label of the newest one, if it has pages with wrong checksums. */
  readonly damaged?: string
  readonly ranges: readonly WalRange[]
  /** Those that have a history file. */
  readonly timelines: readonly number[]
  readonly backupCommand: string
}

export interface RepositoryContents extends Contents {
  readonly name: string
  /** Why it is unreadable. */
  readonly error?: Text
}

/** All repositories together: a recovery takes each segment from any that has it. */
export interface Catalogue extends Contents {
  readonly readHistory: (file: string) => Promise<string>
  /** Empty unless there are several. */
  readonly repositories: readonly RepositoryContents[]
}

/** Turns lines of `NAME SECONDS` into ranges on the host, since an archive can hold a million files. */
const TO_RANGES = String.raw`sort | awk '
function flush() { if (first) print "wal", first, last, time }
$1 ~ /^[0-9A-F]+\.history/ { print "history", substr($1, 1, 8); next }
$1 ~ /\.(backup|partial|tmp|temp)/ || match($1, /^[0-9A-F]+/) == 0 || RLENGTH != 24 { next }
{ n = 0; for (i = 17; i <= 24; i++) n = n * 16 + index("123456789ABCDEF", substr($1, i, 1))
  if (substr($1, 1, 16) != substr(last, 1, 16) || n > previous + 1) { flush(); first = substr($1, 1, 24) }
  last = substr($1, 1, 24); previous = n; time = $2 }
END { flush() }'`

const listingOf = (output: string): Pick<Catalogue, 'ranges' | 'timelines'> => ({
  ranges: [...output.matchAll(/^wal (\w{24}) (\w{24}) (\d{1,11})\b/gm)].map(([, first = '', last = '', seconds]) => ({
    first,
    last,
    atMs: Number(seconds) * 1_000,
  })),
  timelines: [...output.matchAll(/^history (\w{8})$/gm)].map(([, name = '']) => timelineOf(name)),
})
const newestFirst = (one: BaseBackup, other: BaseBackup): number =>
  other.atMs - one.atMs || other.stopWal.localeCompare(one.stopWal)

const walName = v.pipe(v.string(), v.regex(/^[\dA-F]{24}$/))
const lsn = v.pipe(v.string(), v.regex(/^[\dA-F]{1,8}\/[\dA-F]{1,8}$/))
const word = v.pipe(v.string(), v.regex(/^[\w.-]{1,100}$/))
const database = v.object({ id: v.number(), 'repo-key': v.number() })
const statusSchema = v.object({ code: v.number(), message: v.string() })
const REPOSITORIES_MAX = 256
const infoSchema = v.tuple([
  v.object({
    status: statusSchema,
    repo: v.optional(
      v.pipe(v.array(v.object({ key: v.number(), status: statusSchema })), v.maxLength(REPOSITORIES_MAX)),
      [],
    ),
    db: v.array(v.object({ ...database.entries, 'system-id': word })),
    archive: v.optional(v.array(v.object({ id: word, database })), []),
    backup: v.array(
      v.object({
        label: word,
        type: word,
        database,
        error: v.nullish(v.boolean()),
        timestamp: v.object({ stop: v.pipe(v.number(), v.minValue(0), v.maxValue(1e11)) }),
        // An offline backup has neither.
        archive: v.object({ start: v.nullable(walName), stop: v.nullable(walName) }),
        lsn: v.optional(v.object({ stop: v.nullable(lsn) })),
      }),
    ),
  }),
])
/** The code 2 means that it has no backup yet. */
const isReadable = ({ code }: v.InferOutput<typeof statusSchema>): boolean => code === 0 || code === 2

const listingScript = (lists: readonly string[]): string => String.raw`files=$(${[':', ...lists].join(' && ')}) || exit
printf %s "$files" | tr '}' '\n' |
  sed -n 's|.*["/]\([0-9A-F][^"/]*\)":{"type":"file","size":[1-9][0-9]*,"time":\([0-9]*\).*|\1 \2|p' | ${TO_RANGES}`

async function readPgBackRest({ stanza = '', runAs = 'postgres', config, shell }: Repository): Promise<Catalogue> {
  const program = `pgbackrest${config ? ` --config=${shellQuote(config)}` : ''} --stanza=${stanza}`
  const tool = `as_user ${runAs} ${program} --log-level-console=off --log-level-stderr=error`
  // A system identifier is beyond 2^53.
  const json = /^\[.*\]$/m
    .exec(await shell(`${tool} --output=json info`))?.[0]
    .replace(/("system-id":)(\d+)/g, '$1"$2"')
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), infoSchema), json)
  if (!parsed.success)
    throw new TextError(t`The output of pgbackrest info is not in the format of version 2.33 or later.`)
  const [{ status, repo, db, archive, backup }] = parsed.output
  if (!repo.some((each) => isReadable(each.status)))
    throw new Error([stanza, repo[0]?.status.message ?? status.message].join(': '))
  const systemIdOf = (of: v.InferOutput<typeof database>): string =>
    db.find((each) => each.id === of.id && each['repo-key'] === of['repo-key'])?.['system-id'] ?? ''
  const backups = backup
    .flatMap(({ archive: { start, stop }, ...each }) =>
      start && stop
        ? {
            label: `${each.label} (${each.type})`,
            atMs: each.timestamp.stop * 1_000,
            systemId: systemIdOf(each.database),
            startWal: start,
            stopWal: stop,
            stopLsn: each.lsn?.stop ?? null,
            key: each.database['repo-key'],
            hasErrors: each.error === true,
          }
        : [],
    )
    .sort(newestFirst)
  const foldersOf = (key: number): string[] =>
    archive
      .filter((each) => each.database['repo-key'] === key && systemIdOf(each.database) === backups[0]?.systemId)
      .map(({ id }) => `--repo=${key} archive/${stanza}/${id}`)
  const contentsOf = (some: typeof backups): Pick<Contents, 'backups' | 'damaged'> => ({
    backups: some,
    ...(some[0]?.hasErrors && { damaged: some[0].label }),
  })
  const repositories: RepositoryContents[] = []
  for (const { key, status: own } of repo) {
    const lists = foldersOf(key).map((folder) => `${tool} repo-ls --recurse --output=json ${folder}`)
    const empty = {
      name: `repo${key}`,
      backupCommand: `${program} --repo=${key} backup`,
      backups: [],
      ...listingOf(''),
    }
    try {
      if (!isReadable(own)) throw new Error(own.message)
      const listing = listingOf(await shell(listingScript(lists)))
      repositories.push({ ...empty, ...contentsOf(backups.filter((each) => each.key === key)), ...listing })
    } catch (error) {
      repositories.push({ ...empty, error: errorText(error) })
    }
  }
  const readable = backups.filter((each) => repositories.some((repository) => repository.backups.includes(each)))
  const error = repositories.find((each) => each.error)?.error
  if (error && readable.length === 0) throw new TextError(error)
  const folders = repo.flatMap(({ key }) => foldersOf(key))
  return {
    ...contentsOf(readable),
    ranges: repositories.flatMap(({ ranges }) => ranges),
    timelines: repositories.flatMap(({ timelines }) => timelines),
    repositories: repositories.length > 1 ? repositories : [],
    readHistory: (file) => shell(folders.map((folder) => `${tool} repo-get ${folder}/${file}`).join(' || ')),
    backupCommand: `${program} backup`,
  }
}

const barmanBackupSchema = v.object({
  label: word,
  status: v.literal('DONE'),
  systemid: v.fallback(v.pipe(v.string(), v.digits()), ''),
  begin_wal: walName,
  end_wal: walName,
  end_xlog: lsn,
  end_time: v.pipe(
    v.string(),
    v.transform((time) => Date.parse(time.replace(' ', 'T'))),
    v.finite(),
  ),
})

async function readBarman({ stanza = '', runAs = 'barman', config, shell }: Repository): Promise<Catalogue> {
  const program = `barman${config ? ` -c ${shellQuote(config)}` : ''}`
  // The settings hold passwords, and stay on the host. Segments move to `wals`, so that is listed last.
  const script = String.raw`settings=$(PGCONNECT_TIMEOUT=5 ${program} show-server ${stanza})
folder() { printf '%s\n' "$settings" | sed -n "s/^[[:space:]]*$1_directory: //p"; }
[ -n "$(folder wals)" ] || exit 1
for info in "$(folder basebackups)"/*/backup.info "$(folder backup)"/meta/*-backup.info; do
  [ -e "$info" ] || continue
  echo "label=$(basename "$(echo "$info" | sed 's/.backup.info$//')")"
  sed -En '/^(status|systemid|begin_wal|end_wal|end_xlog|end_time)=/p' "$info" || exit
done
files=$(for each in incoming_wals streaming_wals wals; do
  [ ! -e "$(folder $each)" ] || find -L "$(folder $each)" -ignore_readdir_race -type f -size +0 -printf '%f %T@\n' || exit
done) || exit
printf '%s\n' "$files" | ${TO_RANGES}`
  const output = await shell(`as_user ${runAs} sh -c ${shellQuote(script)}`)
  const backups = output.split(/^(?=label=)/m).flatMap((lines) => {
    const fields = [...lines.matchAll(/^(\w+)=(.*)$/gm)].map(([, name = '', value]) => [name, value] as const)
    const parsed = v.safeParse(barmanBackupSchema, Object.fromEntries(fields))
    if (!parsed.success) return []
    const { label, systemid, begin_wal, end_wal, end_xlog, end_time } = parsed.output
    return { label, atMs: end_time, systemId: systemid, startWal: begin_wal, stopWal: end_wal, stopLsn: end_xlog }
  })
  return {
    backups: backups.sort(newestFirst),
    ...listingOf(output),
    repositories: [],
    readHistory: (file) => shell(`as_user ${runAs} ${program} get-wal --partial ${stanza} ${file}`),
    backupCommand: `${program} backup --wait ${stanza}`,
  }
}

export const readCatalogue = (repository: Repository): Promise<Catalogue> =>
  (repository.tool === 'barman' ? readBarman : readPgBackRest)(repository)
