<script setup lang="ts">
/** Stands in for a page that only an admin can use. `isHome`: for the first-run screen. */
import { useI18n } from 'vue-i18n'
import { Lock } from 'lucide-vue-next'
import { EmptyState } from '../../ui'

defineProps<{ isHome?: boolean }>()
const { t } = useI18n()
</script>

<template>
  <EmptyState :icon="Lock" :title="t(isHome ? 'access.noClusters' : 'access.adminOnly')" :text="t('access.ask')" />
</template>
