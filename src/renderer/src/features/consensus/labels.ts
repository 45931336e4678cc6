import { t } from '#core/base'

export const LEADERLESS_LABELS = {
  open: t`Keys with siblings`,
  settled: t`Auto-resolved since start`,
  kept: t`Retained for others`,
  hash: t`State hash`,
}

export const consensusViewLabels = ({
  members,
  value,
  role,
  count,
}: {
  members: string
  value: string
  role: string
  count: number
}) => ({
  leader: count === 1 ? t`${members} sees ${value} as ${role}` : t`${members} see ${value} as ${role}`,
  noLeader: count === 1 ? t`${members} sees no ${role}` : t`${members} see no ${role}`,
  fence: count === 1 ? t`${members} is in ${value}` : t`${members} are in ${value}`,
  members: count === 1 ? t`${members} lists the members ${value}` : t`${members} list the members ${value}`,
})
