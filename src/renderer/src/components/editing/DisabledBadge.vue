<script setup lang="ts">
/** Marks an entry that is kept, but does nothing. */
import { useI18n } from 'vue-i18n'
import { CirclePause } from 'lucide-vue-next'
import { Badge } from '../../ui'

const { t } = useI18n()
</script>

<template>
  <Badge tone="unknown"><CirclePause :size="11" aria-hidden="true" />{{ t('resources.disabled') }}</Badge>
</template>

<style scoped>
.badge {
  vertical-align: middle;
}
</style>
