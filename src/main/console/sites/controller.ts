/** Changes of sites, and the limit on what a signed-in admin can do with their tokens. */
import { isDeepStrictEqual } from 'node:util'
import { fail, ok, t } from '#core/base'
import { isLocalUser } from '#wire/handlers'
import type { Controller } from '../platform/resources'
import { addressOf, type SiteEntry, type SiteSpec } from './resource'
import type { Sites } from './sites'

const TOKEN_STAYS = fail(
  'forbidden',
  t`A site's stored token belongs to the user that runs this console, and is not carried over to a new address.`,
  t`Specify a token as part of the same change.`,
)

export const siteController = (sites: Sites): Partial<Controller<SiteSpec, SiteEntry>> => ({
  all: () => sites.listed().map(({ entry }) => entry),
  put: async (spec, previous, { caller, signal, changes }) => {
    const moves =
      previous !== undefined && !isDeepStrictEqual(addressOf(spec), addressOf({ ...previous, name: spec.name }))
    if (moves && !isLocalUser(caller) && typeof changes['token'] !== 'string') return TOKEN_STAYS
    const saved = await sites.put(spec, previous, signal)
    return saved.ok ? ok({ entry: saved.value.entry }) : saved
  },
  setEnabled: (entry, enabled) => sites.setEnabled(entry, enabled),
})
