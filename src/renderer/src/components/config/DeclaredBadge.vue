<script setup lang="ts">
/** Marks something that the configuration file declares, and that is therefore read-only. */
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useSystem } from '../../composables'
import { Badge, Tooltip } from '../../ui'

const { t } = useI18n()
const system = useSystem()
const note = computed(() => t('declared.note', { file: system.status?.configFile ?? t('declared.unnamedFile') }))
</script>

<template>
  <Tooltip :text="note">
    <Badge outline tabindex="0" role="note" :aria-label="note" data-testid="declared">{{ t('declared.badge') }}</Badge>
  </Tooltip>
</template>
