import { t } from '#core/base'

export const tourTitles = ({
  cluster,
  cause,
  lostWrites,
  action,
}: {
  cluster: string | number
  cause: string | number
  lostWrites: string | number
  action: string | number
}) => ({
  calm: t`Clients are writing to ${cluster}.`,
  stop: t`Writes stop. ${cause}`,
  storeStop: t`The store loses its quorum. ${cause}`,
  loss: t`Writes are back, but ${lostWrites} are lost.`,
  rescue: t`The operator takes the recommended step: ${action}.`,
  repair: t`The operator takes the recommended step: ${action}.`,
  end: t`Cause, downtime, lost writes and repair, on one page.`,
})

export const tourTexts = ({ cluster, member }: { cluster: string | number; member: string | number }) => ({
  calm: t`This is an unedited recording of a real cluster.`,
  stop: t`Quorate finds the cause in the members’ logs and sessions.`,
  storeStop: t`Writes to ${cluster} stop soon after. Quorate groups both failures into one incident.`,
  loss: t`These writes never reached the new primary. Quorate counts them by reading ${member}’s files.`,
  rescue: t`Quorate saves the lost writes before it rewinds ${member}.`,
  repair: t`Quorate shows the plan first, and checks each step.`,
  end: t`Your own incidents get the same page. Log lines and exact counts require SSH access to the hosts.`,
})
