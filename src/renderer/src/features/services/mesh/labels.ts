import { t, type Translations } from '#core/base'
import type { Verdict } from '#core/mesh'

export const MESH_COLUMN_LABELS = {
  from: t`Caller`,
  to: t`Callee`,
  verdict: t.context('mesh')`Verdict`,
  open: t.context('mesh')`Open`,
  accepted: t`Accepted`,
  denied: t`Denied`,
  wouldDeny: t`Would deny`,
  action: t`Rule`,
  name: t`Identity`,
  routes: t`Routes`,
  expiry: t`Certificate expires`,
  tools: t`Actions`,
}

export const MESH_VERDICT_LABELS = {
  allow: t`Allowed`,
  deny: t.context('mesh')`Denied`,
  'would-deny': t`Would be denied`,
} satisfies Record<Verdict, Translations>

export const MESH_ACTION_LABELS = { allow: t`Allow`, deny: t`Deny` }
