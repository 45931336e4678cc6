import { t } from '#core/base'

/** A language is named in itself, so that its speakers find it. */
export const LANGUAGE_LABELS = { system: t`System`, en: 'English', 'zh-CN': '简体中文' }
