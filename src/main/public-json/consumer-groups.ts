import type { ConsumerGroups } from '#core/observe'

export const publicConsumerGroups = ({ rows, omitted }: ConsumerGroups): object => ({
  consumerGroupsTotal: rows.length + omitted,
  consumerGroups: rows.map(({ issue, ...row }) => ({ ...row, issue: issue?.code ?? null })),
})
