import type { SiteState } from '#contract/sites'
import { t, type Translations } from '#core/base'

export const ACCESS_ROLE_LABELS = {
  viewer: t`Viewer`,
  operator: t`Operator`,
  admin: t`Admin`,
  reporter: t`Backup reporter`,
}

export const STATUS_ROLE_LABELS = {
  active: t.context('shell')`Active`,
  standby: t`Standby`,
  electing: t`Electing`,
  isolated: t`Isolated`,
}

export const THEME_LABELS = { system: t`System`, light: t`Light`, dark: t`Dark` }

export const SITE_ROLE_LABELS = { viewer: t`viewer`, operator: t`operator`, admin: t`admin` }

export const SITE_STATE_LABELS = {
  connecting: t`Connecting`,
  connected: t`Connected`,
  disabled: t`Disabled`,
  unreachable: t`Unreachable`,
  rejected: t`Token rejected`,
  'upgrade-server': t`Upgrade the server`,
  'upgrade-client': t`Upgrade this app`,
} satisfies Record<SiteState, Translations>
