import { t, type Translations } from '#core/base'
import type { Reachability } from '#core/observation'

export const PLACE_LABELS = {
  line: { leading: t`head`, following: t`downstream`, learning: t`excluded` },
  star: { leading: t`primary`, following: t`backup`, learning: t`excluded` },
}

export const JOINT_VOTE_LABELS = {
  outgoing: t`votes in the old configuration only`,
  incoming: t`votes in the new configuration only`,
}

export const LINK_STATE_LABELS = { up: t.context('drawing')`up`, down: t.context('drawing')`down`, unknown: t`unknown` }

export const REACHABILITY_LABELS = {
  ok: t`reachable`,
  refused: t`connection refused`,
  timeout: t.context('topology')`timed out`,
  'auth-failed': t`authentication failed`,
  'tunnel-down': t`tunnel down`,
  stopped: t`process stopped`,
  ended: t`process not running`,
  damaged: t`data damaged`,
  unknown: t`unknown`,
} satisfies Record<Reachability, Translations>

export const reportedFieldLabels = (position: string) => ({
  first: t`Oldest ${position}`,
  last: t`Latest ${position}`,
  role: t`Role`,
  epoch: t`Epoch`,
  members: t`Members`,
  applied: t`Applied`,
  committed: t`Committed`,
  persisted: t`Persisted`,
})
