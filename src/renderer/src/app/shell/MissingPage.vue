<script setup lang="ts">
/** Placeholder for a page that is not included in this build. */
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { Button, EmptyState } from '../../ui'

const { t } = useI18n()
const router = useRouter()
</script>

<template>
  <EmptyState :title="t('shell.error.title')"
    ><Button @press="router.push('/')">{{ t('shell.error.overview') }}</Button></EmptyState
  >
</template>
