/** A rewind in place. The member is marked only once a dry run has passed. */
import { remedy, t } from '#core/base'
import { shellQuote } from '#main/ssh/shell'
import type { Effect } from '#console/operations/effects'
import type { Target } from '#console/operations/repair/hook'
import { jobStep } from '#console/operations/repair/job'
import { copiesFromLeader, replacesData } from '#console/operations/repair/steps'
import type { PgStep } from '../promotion-steps'
import type { PgContext } from '../server'
import { exportPassword, sqlConnection, type LoginKind, type Source } from './source'

/** Crash recovery writes no transaction, so the saved writes are still complete. */
const AS_IT_WAS = `if ! is_marked; then put_back; [ ! -e "$job/began" ] || touch -c "$work/saved-at"; fi`

/**
 * Crash recovery needs the signal files gone; without its pg_hba.conf, nothing else can start the server meanwhile.
 * pg_rewind stops at a link, because a running source shows its own as files and folders.
 */
const DRY_RUN = String.raw`touch "$job/began"
if ! pg_controldata "$dir" | grep -q 'state: *shut down'; then
  auto=$dir/postgresql.auto.conf; touch "$auto"; { cat "$auto"; printf "\nhba_file = '/rejoin-in-progress'\n"; } >"$job/auto"
  take postgresql.auto.conf; mv "$job/auto" "$auto"
  for f in standby.signal recovery.signal; do [ ! -e "$dir/$f" ] || take $f; done
  configured --single template1 -c wal_keep_size=1TB
  put_back
fi
restore_wal G
own_links | while read -r f; do take "$f"; done
pg_rewind --dry-run --no-ensure-shutdown -D "$dir" --source-server="$source"
${AS_IT_WAS}`

export interface Rewind {
  readonly source: Source
  readonly login: LoginKind
  /** Without the timeline. */
  readonly forkSegment: string
  readonly space: readonly Effect[]
}

export function rewindSteps(target: Target, { source, login, forkSegment, space }: Rewind): PgStep[] {
  const { name } = target.member
  const shared = { secrets: (context: PgContext) => exportPassword(context, target, source, login), cleanUp: AS_IT_WAS }
  const checks = `! is_marked || fail 'A rewind that has failed cannot be repeated. A new plan rebuilds the member.'
unused; unchanged; put_back; [ -s "$saved/fork" ] || fail "$saved is gone."
source=${sqlConnection(target, source, login)}
[ "$(psql -XwAt -d "$source" -c 'select pg_is_in_recovery()')" = f ] || fail 'The primary cannot be reached.'
restore_wal() {
  for f in $(ls "$saved/pg_wal" | awk -v end="x$1" 'length == 24 && "x" substr($0, 9) < end'); do
    [ -e "$dir/pg_wal/$f" ] || keep "$saved/pg_wal/$f" "$dir/pg_wal/$f"
  done
}`
  const needs = space.flatMap((effect) =>
    effect.kind === 'takes-space' ? `need ${Math.ceil(effect.bytes)} ${shellQuote(effect.path)}` : [],
  )
  return [
    jobStep(target, {
      ...shared,
      id: 'try-rewind',
      title: t`Do a dry run of the rewind on ${name}`,
      advice: t`Nothing was rewound, and the member’s data is usable. Fix the cause and plan again, or plan with ${remedy.flag('--rebuild')}.`,
      effects: copiesFromLeader(target),
      script: `${checks}\n${DRY_RUN}`,
    }),
    jobStep(target, {
      ...shared,
      id: 'rewind',
      title: t`Rewind ${name}`,
      isPointOfNoReturn: true,
      advice: t`The member’s unreplicated writes have been saved. Do not start the member. Plan the rejoin again, which will rebuild the member if it was only partly rewound.`,
      effects: [...replacesData(target), ...copiesFromLeader(target), ...space],
      script: `${checks}
${needs.join('; ')}
mark; own -exec rm -rf {} +; rm -f "$dir/postmaster.pid"
pg_rewind --no-ensure-shutdown -D "$dir" --source-server="$source"
touch "$dir/standby.signal"; restore_wal ${forkSegment}`,
    }),
  ]
}
