import { t } from '#core/base'

export const RESOURCE_ACTION_LABELS = { edit: t`Edit`, disable: t`Disable`, enable: t`Enable`, remove: t`Remove` }

export const resourceTitles = (name: string) => ({ remove: t`Remove ${name}?`, disable: t`Disable ${name}?` })

export const RESOURCE_DISABLE_TEXTS = {
  route: t`The route’s proxy will stop, and all connections through it will be closed.`,
  service: t`The service’s health checks will stop. Its name and routes will have no targets until you enable it.`,
  token: t`Sessions that use this token will end now, including this one if you signed in with it.`,
}
