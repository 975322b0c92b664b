# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of our own backends, by botocore's service name. moto serves all other services."""

from __future__ import annotations

from simulator.backend import Backend
from simulator.corrections.acm_requests import AcmRequests
from simulator.corrections.alarms import Alarms
from simulator.corrections.ec2 import Ec2
from simulator.corrections.ecr_rules import EcrRules
from simulator.corrections.kms import Kms
from simulator.corrections.load_balancers import LoadBalancers
from simulator.corrections.logs import Logs
from simulator.corrections.plans import Plans
from simulator.corrections.quotas import Quotas
from simulator.corrections.rds_backups import Backups
from simulator.corrections.route53 import Dns
from simulator.corrections.sts import Sts
from simulator.corrections.tagging import Tagging
from simulator.corrections.topics import Topics
from simulator.corrections.traces import Traces
from simulator.eks.backend import Eks

BACKENDS: dict[str, type[Backend]] = {
    "acm": AcmRequests,
    "cloudwatch": Alarms,
    "ec2": Ec2,
    "ecr": EcrRules,
    "eks": Eks,
    "elbv2": LoadBalancers,
    "freetier": Plans,
    "kms": Kms,
    "logs": Logs,
    "rds": Backups,
    "resourcegroupstaggingapi": Tagging,
    "route53": Dns,
    "service-quotas": Quotas,
    "sns": Topics,
    "sts": Sts,
    "xray": Traces,
}
