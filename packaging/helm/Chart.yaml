apiVersion: v2
name: matriarch
description: A PostgreSQL cluster that fails over without an operator
type: application
version: 0.5.0
kubeVersion: '>=1.27.0-0'
