/** A copy brings its WAL in a folder of its own. Where the member's is a link, the WAL moves there afterwards. */
import { t, type Translations } from '#core/base'
import type { Target } from '#console/operations/repair/hook'
import { hostStep, takesSpace } from '#console/operations/repair/steps'
import type { Step } from '#console/operations/verb'
import type { Sizes } from './basebackup'
import type { OwnFiles } from './own-files'

/** The old WAL shares the fate of the old data, whose link must not lead to the new. Other files there stay. */
const RELINK = `unused; is_marked || fail "Another repair has changed $dir."
[ ! -L "$dir/pg_wal" ] || exit 0
wal=$(cat "$home/own/wal-directory"); name=.quorate-old-\${work##*/}
if [ ! -e "$work/wal-aside" ]; then
  mkdir -p "$wal/$name$aside"
  entries "$wal" -regextype posix-extended -regex '.*/([0-9A-F]{8}[^/]*|archive_status|summaries)' -exec mv -t "$wal/$name$aside" {} +
  old=$work/old-data; [ -d "$old" ] || old=$dir/$name$aside
  if [ -L "$old/pg_wal" ]; then ln -sfn "$wal/$name$aside" "$old/pg_wal"; else rm -r "$wal/$name"; fi
  sync -f "$wal"; touch "$work/wal-aside"; sync -f "$work"
fi
if [ -d "$dir/pg_wal" ]; then
  need "$(du -sb "$dir/pg_wal" | cut -f1)" "$wal"; entries "$dir/pg_wal" -exec cp -R --preserve=mode -t "$wal" {} +; sync -f "$wal"
  mv -T "$dir/pg_wal" "$dir/.quorate-wal"
fi
cp -a "$home/own/wal-link" "$dir/pg_wal"; rm -rf "$dir/.quorate-wal"; sync -f "$dir"`

export interface Relinking<Control> {
  readonly steps: readonly Step<Control>[]
  readonly warnings: readonly Translations[]
}

/** Its steps follow those of the copy. `keepsOld` is false if the old data is deleted. */
export function planRelink<Control>(
  target: Target,
  { own, sizes }: { readonly own: OwnFiles; readonly sizes: Sizes | null },
  keepsOld: boolean,
): Relinking<Control> {
  const wal = own.walDirectory
  if (!wal) return { steps: [], warnings: [] }
  const step = hostStep<Control>(target, {
    id: 'link-wal',
    title: t`Move the new WAL to ${wal}, and create a symlink to it`,
    script: RELINK,
    effects: keepsOld && sizes ? [takesSpace(target, sizes.usualWal, wal)] : [],
  })
  const warning = t`The member’s old WAL will remain in ${wal}/.quorate-old-*. Remove that folder when you remove the old data.`
  return { steps: [step], warnings: keepsOld ? [warning] : [] }
}
