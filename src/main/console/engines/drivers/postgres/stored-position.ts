/** Finds a stopped server's last WAL record. Its control file names only the last checkpoint, which may be older. */
import type { PositionReader } from '../../stored-position'
import { parseLsn, parseSwitches } from './operations/repair/timelines'

/** A recycled segment still has the page address of its former name. */
const SCRIPT = String.raw`[ ! -e backup_label ] && major=$(cat PG_VERSION) || exit
PATH=$(sed -n '1s|/post[a-z]*\( ".*\)*$|:|p' postmaster.opts)/usr/lib/postgresql/$major/bin:/usr/pgsql-$major/bin:$PATH
pg_controldata . | grep -E '^(Database |WARNING|Latest checkpoint location)' && cd pg_wal || exit
for file in $(ls -r | grep -E '^[0-9A-F]{24}$'); do
  set -- $(echo "$file" | fold -w 8)
  [ $(($(od -An -tu8 -j8 -N8 "$file") + 0)) = $((0x$2 << 32 | 0x$3 * $(stat -c %s "$file"))) ] || continue
  [ $((0x$1)) = 1 ] || cut -f1,2 "$1.history" || exit
  echo "timeline $((0x$1))"
  pg_waldump -p . "$file" "$file" | tail -n 1 | cut -c1-200
  exit
done`

export const POSITION: PositionReader = {
  script: SCRIPT,
  parse(output) {
    const system = /^Database system identifier: +(\d+)$/m.exec(output)?.[1]
    const checkpoint = /^Latest checkpoint location: +([\dA-F]{1,8}\/[\dA-F]{1,8})$/m.exec(output)?.[1]
    const timeline = /^timeline (\d{1,10})$/m.exec(output)?.[1]
    const last = /^rmgr:.*? lsn: ([\dA-F]{1,8}\/[\dA-F]{1,8}),/m.exec(output)?.[1]
    if (!system || !checkpoint || !timeline || !last || /^WARNING/m.test(output)) return null
    // WAL has been deleted, or was replayed straight from an archive.
    if (parseLsn(last) < parseLsn(checkpoint)) return null
    const ends = [...parseSwitches(output), { timeline, at: parseLsn(last) + 1n }]
    return {
      label: `${last} (TL ${timeline})`,
      // Two promotions can give the same number to different timelines.
      reach: new Map(ends.map((each, index) => [[system, each.timeline, ends[index - 1]?.at].join(), BigInt(each.at)])),
      wasPrimary: !/^Database cluster state: +(in archive|shut down in) recovery/m.test(output),
    }
  },
}
