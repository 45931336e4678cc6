import { t } from '#core/base'

export const NEW_KEY_COMPARED_LABELS = {
  same: t`All 43 characters match.`,
  part: t`The fingerprint matches so far, but is incomplete.`,
  different: t`The fingerprint does not match. Do not connect; contact the host’s administrator.`,
  other: t`This is not a SHA256 fingerprint.`,
}

export const hostSecretTitles = (host: string) => ({
  password: t`Password for ${host}`,
  passphrase: t`Key passphrase for ${host}`,
  answer: t`Prompt from ${host}`,
})

export const HOST_SECRET_LABELS = { password: t`Password`, passphrase: t`Passphrase`, answer: t`Your response` }

export const HOST_SECRET_HINTS = {
  password: t`Held in memory until Quorate exits.`,
  passphrase: t`Held in memory until Quorate exits.`,
  answer: t`This prompt comes from the host. Your response is sent to the host and is not saved.`,
}

export const HOST_SECRET_WRONG_LABELS = {
  password: t`The host rejected this password.`,
  passphrase: t`Incorrect passphrase for this key.`,
  answer: t`The host rejected this response.`,
}
