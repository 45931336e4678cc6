import { t } from '#core/base'

export const aggregateLabels = (name: string) => ({ highest: t`max: ${name}`, lowest: t`min: ${name}` })
