<script setup lang="ts">
/** Marks something that the configuration file declares, and that is therefore read-only. */
import { useI18n } from 'vue-i18n'
import { Badge, Tooltip } from '../../ui'
import { useDeclaredNote } from './useDeclaredNote'

const { t } = useI18n()
const note = useDeclaredNote()
</script>

<template>
  <Tooltip :text="note">
    <Badge outline tabindex="0" role="note" :aria-label="note" data-testid="declared">{{ t('declared.badge') }}</Badge>
  </Tooltip>
</template>
