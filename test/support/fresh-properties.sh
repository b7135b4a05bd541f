#!/bin/sh
# Runs the property tests with SEED, or else with a random seed.
set -eu
cd "$(dirname -- "$0")/../.."
export SEED="${SEED:-$(node -p 'Math.floor(Math.random() * 2 ** 31)')}"
echo "replay: SEED=$SEED npm run test:slow -- properties, or SEED=$SEED npx vitest run FILE"
# shellcheck disable=SC2046 # one argument per file
exec npx vitest run $(grep -rl --include='*.test.ts' "from 'fast-check'" test)
