<script setup lang="ts">
/** A page that this build does not hold. */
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
